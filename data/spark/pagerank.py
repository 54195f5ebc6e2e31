"""Usage: spark-submit pagerank.py LINKS OUTPUT

LINKS is a UTF-8 file with one link per line: two names, with white space or a comma between them.
OUTPUT is a new folder. Its lines have a page, a tab and the rank that PageRank.Run gives it.
"""
import os
import re
import sys
from operator import add

from pyspark import SparkContext

NAME = r"\w(?:[\w./:@%?=&~+-]*[\w/])?"
HEADERS = {("source", "target"), ("from", "to"), ("src", "dst"), ("origin", "destination")}
DOUBTFUL_NAME = re.compile(r"NA|N/A|NULL|null|NaN|nan|\d+\.0")


def read_links(spark, path):
    """Reads only plain lists, and refuses a file that could be read in two ways."""
    def refuse(problem):
        sys.exit(f"{path} {problem}: fix the file, or let a cell read it, as lecture 15 shows.")

    lines = spark.textFile(path).map(str.strip)
    rows = lines.filter(lambda line: line and not re.fullmatch(r"[#%](\s.*)?", line)).cache()
    if rows.isEmpty():
        refuse("has no links")
    separator = "," if "," in rows.first() else r"[ \t]+"
    link = re.compile(f"({NAME}){separator}({NAME})")

    # Spark turns bytes that are not UTF-8 into U+FFFD, which fits no name.
    def is_unclear(row):
        names = link.fullmatch(row)
        return not names or any(map(DOUBTFUL_NAME.fullmatch, names.groups()))

    if unclear := rows.filter(is_unclear).take(1):
        refuse(f"has the line {unclear[0][:60]!r}, which is not two plain names in UTF-8")

    pairs = rows.map(lambda row: link.fullmatch(row).groups())
    first = pairs.first()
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
    while change >= 1e-8:
        before = ranks
        ranks = run_round(links, before, dangling / pages).cache()
        dangling, change = measure_round(links, before, ranks)
        before.unpersist()
    return ranks


if len(sys.argv) != 3:
    sys.exit(__doc__)
links_file, output = sys.argv[1:]
if "://" not in links_file and not os.path.isfile(links_file):
    sys.exit(f"There is no file {links_file}: name one file of links.")
if re.search(r"[,*?\[\]{}\\]", links_file):
    sys.exit(f"Spark would read {links_file} as a pattern: give the file a plainer name.")
if os.path.lexists(output):
    sys.exit(f"The output {output} exists already: name a new folder.")

with SparkContext(appName="PageRank") as context:
    context.setLogLevel("ERROR")
    edges = read_links(context, links_file)
    parts = edges.getNumPartitions()
    rank_pages(edges).map(lambda page: f"{page[0]}\t{page[1]}").saveAsTextFile(output)
    print(f"Spark {context.version}")
