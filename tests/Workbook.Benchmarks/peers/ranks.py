# python3 ranks.py INPUT OUTPUT ranks the pages of an edge list, as PageRank.Run does.
import resource
import sys
import time

import numpy
import pandas
import scipy
import scipy.sparse

source, output = sys.argv[1:]
start = time.process_time()
table = pandas.read_csv(source, sep="\t", header=None)
numbers, pages = pandas.factorize(pandas.concat([table[0], table[1]]))
sources, targets = numpy.split(numbers, 2)
count = len(pages)
links = scipy.sparse.csr_matrix((numpy.ones(len(sources)), (targets, sources)), shape=(count, count))
links.data[:] = 1  # Duplicates count once.
degrees = numpy.bincount(links.indices, minlength=count)
links.data /= degrees[links.indices]
dangling = numpy.flatnonzero(degrees == 0)

ranks = numpy.ones(count)
change = 1.0
while change >= 1e-8:
    old_ranks = ranks
    ranks = 0.15 + 0.85 * (links @ ranks + ranks[dangling].sum() / count)
    change = (numpy.abs(ranks - old_ranks) / ranks).max()

peak_bytes = 1024 * resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
print("cost:", time.process_time() - start, peak_bytes, "SciPy", scipy.__version__)
with open(output, "w") as file:
    for page, rank in zip(pages, ranks):
        file.write(f"{page} {rank}\n")
