"""Usage: SPARK_LOCAL_IP=127.0.0.1 spark-submit mapreduce.py PROGRAM FILES... OUTPUT

PROGRAM is a published job.cs. It reads, maps and reduces, with the same code as a cell.
Spark copies it to the workers, schedules its tasks, shuffles their files, and repeats lost work.
SPARK_LOCAL_IP keeps other machines out. Leave it out only for a cluster of several machines.
"""
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import uuid4

from py4j.protocol import Py4JJavaError
from pyspark import SparkContext, SparkFiles

if len(sys.argv) < 4:
    sys.exit(__doc__)
for argument in sys.argv[1:]:
    if re.match(r"[A-Za-z][\w+.-]+:/", argument):
        sys.exit(f"{argument} is a URL: name a path that all machines share, as with NFS.")
home = Path.cwd()
program = home / sys.argv[1]
inputs = sys.argv[2:-1]
output = home / sys.argv[-1]
unfinished = output.with_name(f".{output.name}.unfinished-{uuid4().hex}")


class TaskFailed(Exception):
    pass


def run_task(executable, *arguments):
    if not unfinished.is_dir():
        raise TaskFailed(f"A worker can't see {output.parent}: use a folder that all machines share.")
    task = subprocess.run([executable, *map(str, arguments)], cwd=home, stderr=subprocess.PIPE)
    if task.returncode != 0:
        said = " ".join(task.stderr.decode(errors="replace").split())
        raise TaskFailed(said or f"The job's program ended with code {task.returncode}.")


def run_map(task):
    number, splits = task
    with TemporaryDirectory() as folder:
        Path(folder, "splits").write_text(splits)
        run_task(SparkFiles.get("job"), "map", folder, number)
        for file in Path(folder).glob("mr-*"):
            reducer = int(file.name.split("-")[-1])
            yield reducer, (file.name, file.read_bytes())


def run_reduce(number, segments):
    with TemporaryDirectory() as folder:
        for _, (name, content) in segments:
            Path(folder, name).write_bytes(content)
        run_task(SparkFiles.get("job"), "reduce", folder, number)
        # A task may run twice, or die halfway. So it writes under a name of its own, and renames.
        attempt = shutil.copy(Path(folder, f"mr-out-{number}"), unfinished / uuid4().hex)
        os.replace(attempt, unfinished / "output" / f"mr-out-{number}")
    yield number


def run_job(folder):
    run_task(program, "plan", folder, *inputs)
    reducers, *maps = Path(folder, "plan").read_text().splitlines()
    with SparkContext(appName=program.name) as spark:
        spark.setLogLevel("ERROR")
        # Spark reads a path as a URL, so it gets a copy with a plain name.
        spark.addFile(shutil.copy(program, os.path.join(folder, "job")))
        (spark.parallelize(list(enumerate(maps)), max(1, len(maps)))
            .flatMap(run_map)
            .partitionBy(int(reducers), lambda reducer: reducer)
            .mapPartitionsWithIndex(run_reduce)
            .collect())


if not program.is_file():
    sys.exit(f"There is no program {program}: make it with `dotnet publish`.")
if os.path.lexists(output):
    sys.exit(f"The output {output} exists already: name a new folder.")
try:
    (unfinished / "output").mkdir(parents=True)
    with TemporaryDirectory() as scratch:
        run_job(scratch)
    (unfinished / "output").rename(output)
    print(f"The results are in {output}.")
except (TaskFailed, OSError) as error:
    sys.exit(str(error))
except Py4JJavaError as error:
    reason = re.search(r"TaskFailed: (.*)", str(error))
    sys.exit(reason[1] if reason else str(error))
finally:
    shutil.rmtree(unfinished, ignore_errors=True)
