#:project ../../lib/Workbook
#:property PublishAot=false
#:property PublishSingleFile=true
#:property SelfContained=true
#:property PublishDir=../../.workbook/job/
#:property Nullable=annotations
using Workbook.Data;
using Workbook.MapReduce;

// Paste your own job here. This one finds the file that uses each word most often.
var job = Job
    .Map((Line line, Emit<string, (string File, int Count)> emit) =>
    {
        foreach (var (word, count) in Prose.Words(line.Text).CountBy(word => word))
            emit(word, (Path.GetFileName(line.File), count));
    })
    .Reduce((word, uses) => uses.GroupBy(use => use.File)
        .Select(file => (File: file.Key, Count: file.Sum(use => use.Count)))
        .MaxBy(file => file.Count));

// Your own classes and records go below this statement.
return job.RunTask(args, reducers: 8);
