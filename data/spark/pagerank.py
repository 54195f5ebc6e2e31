"""Usage: SPARK_LOCAL_IP=127.0.0.1 spark-submit pagerank.py LINKS OUTPUT

LINKS is a UTF-8 file with one link per line: two names, with white space or a comma between them.
OUTPUT is a new folder. Its lines have a page, a tab and the rank that PageRank.Run gives it.
SPARK_LOCAL_IP keeps other machines out. Leave it out only for a cluster of several machines.
"""
import re
import sys
from operator import add

from py4j.protocol import Py4JJavaError
from pyspark import SparkContext

HEADERS = {("source", "target"), ("from", "to"), ("src", "dst"), ("origin", "destination")}
DOUBTFUL_NAME = re.compile(r"""
    ^(NA|N/A|NULL|null|NaN|nan|\d+\.0)$     # a missing value, or a number from a spreadsheet
  | ^[\d.]+[\ ,][\d.\ ,]+$ | ,(?![_\ ])     # a list, but not Washington,_D.C.
  | ^["<\[{\#] | ^'.*'$ | [,:]$ | [\t|;\\]  # the punctuation of another format
  | ^%(?![0-9A-F]{2}) | \ [\#%]             # a comment, but not an escaped letter
  | [\x00\ufeff\ufffd]                      # Spark turns bytes that are not UTF-8 into U+FFFD
""", re.VERBOSE)


def is_name(text):
    has_letters = any(map(str.isalnum, text))
    return has_letters and text.count("(") == text.count(")") and not DOUBTFUL_NAME.search(text)


def split_link(row, separator):
    """Returns the row's two names, or None if it is no plain link."""
    names = tuple(map(str.strip, row.split(separator)))
    return names if len(names) == 2 and all(map(is_name, names)) else None


def find_list_of_pages(pairs):
    """Finds a name that is made of other pages and numbers, such as "b c" or "b 0.5"."""
    pages = {name for pair in pairs for name in pair}
    for name in sorted(pages):
        words = name.replace(",", " ").split()
        is_known = [word in pages or word.replace(".", "").isdecimal() for word in words]
        if len(words) > 1 and all(is_known):
            return name
    return None


def read_links(spark, path):
    """Reads only plain lists, and refuses a file that could be read in two ways."""
    def refuse(problem):
        sys.exit(f"{path} {problem}: fix the file, or let a cell read it, as lecture 15 shows.")

    lines = spark.textFile(path).map(str.strip)
    rows = lines.filter(lambda line: line and not re.fullmatch(r"[#%](\s.*)?", line)).cache()
    if rows.isEmpty():
        refuse("has no links")

    # None splits at any white space. Names with spaces need a tab or a comma between them.
    separator = None
    if not rows.filter(lambda row: not split_link(row, None)).isEmpty():
        separator = next((sign for sign in "\t," if sign in rows.first()), None)
    if unclear := rows.filter(lambda row: not split_link(row, separator)).take(1):
        refuse(f"has the line {unclear[0][:60]!r}, which is not two plain names in UTF-8")

    pairs = rows.map(lambda row: split_link(row, separator))
    if listing := find_list_of_pages(pairs.take(100)):
        refuse(f"has the name {listing[:60]!r}, which may be several columns")
    first = pairs.first()
    if " " in first[0] and first[1].replace(".", "").isdecimal():
        refuse(f"begins with {rows.first()!r}, which may be a link and its weight")
    others = pairs.filter(lambda pair: pair != first)
    if tuple(map(str.lower, first)) in HEADERS:
        return refuse("has no links") if others.isEmpty() else others
    if all(map(str.isdecimal, first)):
        counts_links = 2 < int(first[1]) == pairs.count() - 1
        is_doubtful = counts_links or others.filter(lambda pair: any(map(str.isdecimal, pair))).isEmpty()
    else:
        is_doubtful = others.filter(lambda pair: set(pair) & set(first)).isEmpty()
    if is_doubtful and not others.isEmpty():
        refuse(f"begins with {rows.first()!r}, which may be a header")
    return pairs


def share_rank(page):
    targets, rank = page
    return [(target, rank / len(targets)) for target in targets]


def run_round(links, ranks, spare):
    received = links.join(ranks, parts).values().flatMap(share_rank).reduceByKey(add, parts)
    return (links.leftOuterJoin(received, parts)
        .mapValues(lambda page: 0.15 + 0.85 * ((page[1] or 0) + spare)))


def measure_round(links, before, after):
    """Returns the rank of all dangling pages, and the largest relative change."""
    def measure(page):
        [targets], [old], [new] = page
        return 0 if targets else new, abs(new - old) / new

    return (links.groupWith(before, after).values().map(measure)
        .reduce(lambda a, b: (a[0] + b[0], max(a[1], b[1]))))


def rank_pages(pairs):
    # A page that is only linked to needs a row, too.
    links = (pairs.flatMap(lambda pair: [pair, (pair[1], None)]).groupByKey(parts)
        .mapValues(lambda targets: set(targets) - {None}).cache())
    pages = links.count()
    ranks = links.mapValues(lambda _: 1.0)
    dangling, _ = measure_round(links, ranks, ranks)
    change = 1
    rounds = 0
    while change >= 1e-8:
        before = ranks
        ranks = run_round(links, before, dangling / pages).cache()
        dangling, change = measure_round(links, before, ranks)
        before.unpersist()
        rounds += 1
        print(f"round {rounds}: the largest change is {change:.1e}", flush=True)
    return ranks


def find_kind(spark, name):
    """Asks Spark what a path or a URL names: "file", "folder" or None."""
    try:
        path = spark._jvm.org.apache.hadoop.fs.Path(name)
        files = path.getFileSystem(spark._jsc.hadoopConfiguration())
        if not files.exists(path):
            return None
        return "file" if files.isFile(path) else "folder"
    except Py4JJavaError as error:
        sys.exit(f"Spark can't use {name} ({error.java_exception.getMessage()}): name a plain path.")


if len(sys.argv) != 3:
    sys.exit(__doc__)
links_file, output = sys.argv[1:]
if re.search(r"[,*?\[\]{}\\]", links_file):
    sys.exit(f"Spark would read {links_file} as a pattern: give the file a plainer name.")

with SparkContext(appName="PageRank") as context:
    context.setLogLevel("ERROR")
    if find_kind(context, links_file) != "file":
        sys.exit(f"There is no file {links_file}: name one file of links.")
    if find_kind(context, output):
        sys.exit(f"The output {output} exists already: name a new folder.")
    edges = read_links(context, links_file)
    parts = edges.getNumPartitions()
    rank_pages(edges).map(lambda page: f"{page[0]}\t{page[1]}").saveAsTextFile(output)
    print(f"The ranks are in {output}.")
    print(f"Spark {context.version}")
