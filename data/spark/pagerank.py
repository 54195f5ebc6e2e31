import json, sys
from pathlib import Path
from pyspark import SparkContext

links_file, ranks_file = map(Path, sys.argv[1:])
spark = SparkContext(appName="PageRank")
lines = spark.parallelize(links_file.read_text().splitlines())

links = lines.map(lambda line: tuple(line.split())).distinct().groupByKey().cache()
ranks = links.mapValues(lambda _: 1.0)
for _ in range(10):
    ranks = (links.join(ranks).values()
        .flatMap(lambda page: [(to, page[1] / len(page[0])) for to in page[0]])
        .reduceByKey(lambda a, b: a + b)
        .mapValues(lambda received: 0.15 + 0.85 * received))

ranks_file.write_text(json.dumps(dict(version=spark.version, ranks=ranks.collectAsMap())))
