# python3 single_server.py SEEDS RATE... simulates the queue of SweepBenchmark.cs.
import random
import statistics
import sys
import time
from collections.abc import Generator

import simpy


def measure_mean_latency(rate: float, seed: int) -> float:
    world = simpy.Environment()
    server = simpy.Resource(world)
    arrivals = random.Random(seed)
    latencies: list[float] = []

    def ask() -> Generator[simpy.Event, None, None]:
        start = world.now
        yield world.timeout(0.001)
        with server.request() as turn:
            yield turn
            yield world.timeout(0.002)
        yield world.timeout(0.001)
        latencies.append(world.now - start)

    def offer() -> Generator[simpy.Event, None, None]:
        while world.now < 60:
            yield world.timeout(arrivals.expovariate(rate))
            world.process(ask())

    world.process(offer())
    world.run()
    return 1000 * statistics.fmean(latencies)


seeds, *rates = map(int, sys.argv[1:])
began = time.process_time()
means = [measure_mean_latency(rate, seed) for rate in rates for seed in range(seeds)]
seconds = time.process_time() - began
print(f"SimPy {simpy.__version__}: {seconds:.2f} CPU seconds, mean latency {statistics.fmean(means):.2f} ms")
