using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Clusters;

internal sealed record Namesake(long Term) : Message;

/// <summary>A record of a notebook's cell comes back as its own type, or is refused.</summary>
[Slow]
public sealed class CellRecordTests
{
    private readonly AssemblyLoadContext _notebook = new("notebook");

    [Fact]
    public void A_cell_does_not_capture_the_name_of_a_librarys_record()
    {
        foreach (var record in (object[])[Declare("Namesake", typeof(Message)), new Namesake(1)])
        {
            AssertRefused(RecordText.Of(record), "your own Namesake or Workbook.Tests.Clusters.Namesake");
            Assert.Equal(record, RecordText.Parse<Message>(RecordText.FormatAs(typeof(Message), record)));
        }
    }

    [Theory]
    [InlineData("Direct", typeof(Message))]
    [InlineData("Indirect", typeof(RaftMessage))]
    public void A_record_that_is_declared_again_is_not_mixed_up_with_the_old_one(string name, Type parent)
    {
        var old = Declare(name, typeof(Message));
        Assert.Equal(old, RecordText.Parse<Message>(RecordText.Of(old)));

        var fresh = Declare(name, parent);
        Assert.Equal(fresh, RecordText.Parse<Message>(RecordText.Of(fresh)));

        AssertRefused(RecordText.Of(Declare(name, typeof(object))), "was declared again");
    }

    [Fact]
    public void Code_that_still_writes_the_old_record_does_not_get_the_new_one()
    {
        var old = Declare("Outdated", typeof(Message));
        Declare("Outdated", typeof(Message));

        AssertRefused(RecordText.Of(old), "Outdated was declared again");
    }

    private static void AssertRefused(string line, string why) => Assert.Contains(
        why, Assert.Throws<FormatException>(() => RecordText.Parse<Message>(line)).Message, StringComparison.Ordinal);

    /// <summary>Compiles a cell as a page does, and returns a value of its record.</summary>
    private object Declare(string name, Type parent)
    {
        var number = _notebook.Assemblies.Count();
        Assembly[] used =
            [typeof(object).Assembly, Assembly.Load("System.Runtime"), typeof(Message).Assembly, parent.Assembly];
        var cell = CSharpCompilation.CreateScriptCompilation(
            $"cell{number}",
            CSharpSyntaxTree.ParseText($"record {name}(long Term) : {parent};", new(kind: SourceCodeKind.Script)),
            used.Distinct().Select(assembly => MetadataReference.CreateFromFile(assembly.Location)),
            new(OutputKind.DynamicallyLinkedLibrary, scriptClassName: $"Submission#{number}"));
        using var image = new MemoryStream();
        var result = cell.Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        image.Position = 0;
        return Activator.CreateInstance(_notebook.LoadFromStream(image).GetType($"Submission#{number}+{name}")!, 1L)!;
    }
}
