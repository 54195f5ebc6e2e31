# python3 ranks.py INPUT OUTPUT ranks the pages of an edge list, as PageRank.Run does.
import resource
import sys
import time

import igraph

source, output = sys.argv[1:]
start = time.process_time()
graph = igraph.Graph.Read_Ncol(source, weights=False, directed=True)
graph.simplify(multiple=True, loops=False)
ranks = graph.pagerank(damping=0.85)

peak_bytes = 1024 * resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
print("cost:", time.process_time() - start, peak_bytes, "igraph", igraph.__version__)
with open(output, "w") as file:
    for page, rank in zip(graph.vs["name"], ranks):
        file.write(f"{page} {rank * len(ranks)}\n")
