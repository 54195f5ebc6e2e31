# SPARK_LOCAL_IP=127.0.0.1 spark-submit spark.py word-count|pagerank INPUT OUTPUT
# Data frames keep all work in the JVM. The RDDs of lecture 15 would run it in Python processes.
import sys
from pyspark.sql import SparkSession, functions as sql

task, source, output = sys.argv[1:]
spark = SparkSession.builder.config("spark.ui.enabled", False).getOrCreate()
spark.sparkContext.setLogLevel("ERROR")
# The default of 200 partitions is meant for a cluster.
spark.conf.set("spark.sql.shuffle.partitions", spark.sparkContext.defaultParallelism)

def word_count():
    words = spark.read.text(source).select(sql.explode(sql.split("value", " ")).alias("word"))
    return words.groupBy("word").count()

def pagerank():
    pairs = spark.read.csv(source, "page int, target int", sep=" ")
    links = pairs.groupBy("page").agg(sql.collect_set("target").alias("targets")).cache()
    ranks = links.select("page", sql.lit(1.0).alias("rank"))
    for _ in range(10):
        share = sql.col("rank") / sql.size("targets")
        shares = links.join(ranks, "page").select(sql.explode("targets").alias("page"), share.alias("share"))
        ranks = shares.groupBy("page").agg((0.15 + 0.85 * sql.sum("share")).alias("rank"))
    return ranks

{"word-count": word_count, "pagerank": pagerank}[task]().write.csv(output, sep=" ")
print("Spark", spark.version)
