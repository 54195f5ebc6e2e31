using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Workbook.Cli.Grading;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

/// <summary>The folders and archives that course systems deliver.</summary>
public sealed class DownloadTests : IDisposable
{
    private const string Raft = "class MyRaft;";

    private static readonly byte[] Code = Encoding.UTF8.GetBytes(Raft);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(
        "ada|1001|late|MyRaft.cs Times.cs; bob|1002||lab.ipynb.json",
        "ada_LATE_1001_501_MyRaft.cs", "ada_1001_502_Times.cs", "bob_1002_503_lab.ipynb.json",
        "__MACOSX/._a.cs", "index.html")]
    [InlineData(
        "Li Wei|7||a.cs b.cs; Li Wei|8||a.cs",
        "Li Wei_7_assignsubmission_file_/a.cs", "Li Wei_7_assignsubmission_file_/b.cs",
        "Li Wei_8_assignsubmission_file_a.cs")]
    [InlineData(
        "ada|ada||new.cs",
        "Lab 2_ada_attempt_2026-03-01-10-00-00_old.cs", "Lab 2_ada_attempt_2026-03-02-09-00-00_new.cs")]
    [InlineData(
        "li|li||a.cs; li|li||b.cs",
        "Lab_ann_li_attempt_2026-03-01-10-00-00_a.cs", "Lab_wei_li_attempt_2026-03-02-09-00-00_b.cs")]
    [InlineData("Ada King|12||a.cs", "12-77 - Ada King - Mar 1, 2026 1159 PM - a.cs")]
    [InlineData("ada|1001||a.cs; bob|1002||a.cs", "all/ada_1001_501_a.cs", "all/bob_1002_502_a.cs")]
    [InlineData(
        "20261234_张三|20261234||20261234_张三.cs 20261234_张三.ipynb; bin|||a.cs",
        "20261234_张三.cs", "20261234_张三.ipynb", "bin/a.cs", "receipt.txt")]
    [InlineData("li|||li_MyRaft.cs li_Times.cs; li_wei|||li_wei.ipynb", "li_MyRaft.cs", "li_Times.cs", "li_wei.ipynb")]
    [InlineData(
        "lab2_2026_11111_ada|11111||lab2_2026_11111_ada.cs; lab2_2026_22222_bob|22222||lab2_2026_22222_bob.cs",
        "lab2_2026_11111_ada.cs", "lab2_2026_22222_bob.cs")]
    [InlineData("ada|||src/a.cs", "ada/src/a.cs", "ada/src/obj/b.cs", "ada/.git/c.cs", "ada/notes.pdf")]
    public void Each_file_goes_to_its_student(string expected, params string[] paths)
    {
        foreach (var path in paths) _folder.Write($"class/{path}", "code");

        Assert.Equal(expected, Summary("class"));
    }

    [Theory]
    [InlineData("{0}_{1}_501_{2}")]
    [InlineData("{0}_{1}_assignsubmission_file_{2}")]
    [InlineData("Lab_{0}_attempt_2026-03-01-10-00-00_{2}")]
    [InlineData("{1}-77 - {0} - Mar 1, 2026 1159 PM - {2}")]
    public void No_name_of_a_file_gives_it_to_another_student(string form)
    {
        string[] forged =
        [
            "ada_11_502_a.cs", "ada_11_assignsubmission_file_a.cs", "x_ada_attempt_2099-01-01-00-00-00_a.cs",
            "x_ada_attempt_2099-01-01-00-00-00.txt", "11-77 - ada - Mar 2, 2099 1159 PM - a.cs",
        ];
        _folder.Write($"class/{string.Format(null, form, "ada", 11, "a.cs")}", "Ada's");
        foreach (var name in forged) _folder.Write($"class/{string.Format(null, form, "eve", 12, name)}", "Eve's");

        using var download = Download.Open(PathOf("class"));

        Assert.Equal(["ada", "eve"], download.Submissions.Select(submission => submission.Student.Name));
        Assert.Equal("Ada's", Assert.Single(download.Submissions[0].Read().Files).Text);
    }

    [Fact]
    public void Of_two_files_with_one_name_the_grader_reads_the_one_that_unpacking_leaves()
    {
        File.WriteAllBytes(PathOf("ada.zip"), Zip(("a.cs", "hidden"u8.ToArray()), ("a.cs", Code)));

        using var download = Download.Open(PathOf("ada.zip"), isOneStudent: true);

        Assert.Equal(Raft, Assert.Single(download.Submissions[0].Read().Files).Text);
    }

    [Fact]
    public void Names_come_from_the_lists_of_Gradescope_and_the_receipts_of_Blackboard()
    {
        _folder.Write("class/submission_5/a.cs", Raft);
        _folder.Write("class/submission_metadata.yml", """
            ---
            submission_5:
              :submitters:
              - :name: 学生甲
                :sid: '0042'
              :created_at: 2026-03-01 10:00:00.000000000 Z
            """);
        _folder.Write("class/Lab_ada_attempt_2026-03-01-10-00-00.txt", "Name: Ada King (ada)\r\nAssignment: Lab\r\n");
        _folder.Write("class/Lab_ada_attempt_2026-03-01-10-00-00_a.cs", Raft);

        Assert.Equal("Ada King|ada||a.cs; 学生甲|0042||a.cs", Summary("class"));
    }

    [Theory]
    [InlineData("class.zip")]
    [InlineData("class.tar.gz")]
    public void A_class_may_be_one_archive_with_more_archives_inside(string name)
    {
        (string, byte[])[] files =
        [
            ("all/ada.zip", Zip(("code\\inner.tgz", Tar(("./a.cs", Code), ("b.cs", Code))), ("bin/c.cs", Code))),
            ("all/学生甲/a.cs", Code), ("all/notes.txt", Code),
        ];
        File.WriteAllBytes(PathOf(name), name.EndsWith(".zip") ? Zip(files) : Tar(files));

        Assert.Equal("ada|||ada.zip/code/inner.tgz/a.cs ada.zip/code/inner.tgz/b.cs; 学生甲|||a.cs", Summary(name));
    }

    [Fact]
    public void A_bad_archive_costs_only_its_student_one_sentence()
    {
        var flipped = Zip(("a.cs", Code));
        flipped[flipped.AsSpan().IndexOf(Code)] ^= 1;
        var bomb = new byte[Submission.MaxCodeBytes + 1];
        File.WriteAllBytes(PathOf("class.zip"), Zip(
            ("ada.cs", Code),
            ("bomb.zip", Zip(("a.cs", bomb))),
            ("cut.tgz", Tar(("a.cs", Code))[..40]),
            ("deep.zip", Enumerable.Range(0, 5).Aggregate(Zip(("a.cs", Code)), (inner, _) => Zip(("a.zip", inner)))),
            ("eve/../ada.cs", Code),
            ("flipped.zip", flipped),
            ("header.tgz", Tar((new string('a', 17 << 20), Code))),
            ("leaves.zip", Zip(("a.cs", Code), ("../../\e[2J\u202ea.cs", Code))),
            ("long.tgz", Tar((new string('a', 2000) + ".cs", Code))),
            ("rar.rar", "Rar!"u8.ToArray()),
            ("text.zip", Code)));

        Assert.Equal(
            [
                "ada|||ada.cs",
                "bomb|||The submission holds more than 64 MiB of code",
                "cut|||cut.tgz is damaged or has a password",
                "deep|||The submission has too many archives inside each other",
                "eve|||class.zip has a path that leaves its folder (eve/../ada.cs)",
                "flipped|||flipped.zip is damaged or has a password",
                "header|||header.tgz is damaged or has a password",
                "leaves|||leaves.zip has a path that leaves its folder (../../ [2J a.cs)",
                "long|||long.tgz holds more than 1000 characters in a path",
                "rar|||rar.rar is no zip or tar.gz file",
                "text|||text.zip is damaged or has a password",
            ],
            Summary("class.zip").Split("; "));
    }

    [Fact]
    public void No_text_swells_on_its_way_to_the_submissions_process()
    {
        var text = string.Concat(Enumerable.Repeat("\0<\"任", 10_000));
        var request = new GradeRequest(GradeBookTests.Settings, [new("a.cs", text)], IsIsolated: false);

        var json = JsonSerializer.Serialize(request, GradeJson.Default.GradeRequest);

        Assert.InRange(json.Length, 0, 3 * text.Length);
        Assert.Equal(request.Files, JsonSerializer.Deserialize(json, GradeJson.Default.GradeRequest)!.Files);
    }

    [Fact]
    public void A_damaged_archive_of_the_class_stops_the_command()
    {
        _folder.Write("class.zip", "PK and no more");

        Assert.StartsWith("class.zip is damaged", Assert.Throws<CommandException>(() => Summary("class.zip")).Message);
    }

    [Theory]
    [InlineData(936, "学生甲")]
    [InlineData(936, "王婷婷")]
    [InlineData(932, "やまだ太郎")]
    [InlineData(950, "陳大文")]
    [InlineData(1251, "Иван Петров")]
    [InlineData(1252, "Jürgen Größe")]
    [InlineData(850, "José Müller")]
    public void A_name_in_an_old_encoding_is_read(int codePage, string name)
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage)!;
        using (var zip = ZipFile.Open(PathOf("class.zip"), ZipArchiveMode.Create, encoding))
        {
            using var entry = zip.CreateEntry($"{name}.cs").Open();
            entry.Write(Code);
        }

        Assert.Equal($"{name}|||{name}.cs", Summary("class.zip"));
    }

    [Fact, Slow]
    public async Task Names_in_GBK_are_read_from_a_Linux_folder_and_from_its_tar_file()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux allows such names.");
        const string Make = """d=class/$(printf '\325\305\310\375'); mkdir -p $d; echo code >$d/a.cs""";
        await ShellAsync($"{Make}; echo code >class/ada.cs; tar czf c.tgz class");

        string[] found = [Summary("class"), Summary("c.tgz")];

        await ShellAsync("rm -r class");
        Assert.All(found, summary => Assert.Equal("ada|||ada.cs; 张三|||a.cs", summary));
    }

    [Theory]
    [InlineData(1200, true)]
    [InlineData(1200, false)]
    [InlineData(1201, false)]
    [InlineData(12000, true)]
    [InlineData(65001, true)]
    [InlineData(936, false)]
    [InlineData(932, false, "// 投票を表示する\nvar 表 = \"表\";")]
    [InlineData(28591, false, "int größe; // déjà vu")]
    public void A_source_in_any_encoding_is_read(int codePage, bool hasMark, string code = "int 任期; // 当前的任期")
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage) ?? Encoding.GetEncoding(codePage);

        Assert.Equal(
            code, GuessingEncoding.DecodeText([.. hasMark ? encoding.Preamble : [], .. encoding.GetBytes(code)]));
    }

    [Fact, Slow]
    public void A_link_to_another_student_is_not_read()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need privileges on Windows.");
        var theirs = _folder.Write("class/ada.cs", "theirs");
        _folder.Write("class/eve/a.cs", "mine");
        File.CreateSymbolicLink(PathOf("class/eve/Stolen.cs"), theirs);
        Directory.CreateSymbolicLink(PathOf("class/eve/all"), PathOf("class"));

        Assert.Equal("ada|||ada.cs; eve|||a.cs", Summary("class"));
    }

    [Theory]
    [InlineData("mine/lab.ipynb", "lab|||Raft.cs lab.ipynb")]
    [InlineData("mine", "mine|||Lab.csproj Other.cs Raft.cs lab.ipynb")]
    public void A_notebook_or_a_project_is_the_work_of_one_student(string path, string expected)
    {
        _folder.Write("mine/lab.ipynb", Classroom.Cells("#load \"Raft.cs\""));
        foreach (var name in (string[])["Lab.csproj", "Other.cs", "Raft.cs", "obj/Made.cs"])
            _folder.Write($"mine/{name}", "code");

        Assert.Equal(expected, Summary(path));
    }

    private async Task ShellAsync(string script) => Assert.Equal(0, (await CommandLine.RunAsync(
        CliWrap.Cli.Wrap("sh").WithArguments(["-c", script]).WithWorkingDirectory(_folder.Path))).ExitCode);

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    /// <summary>Each student's name, number, lateness, and files or problem.</summary>
    private string Summary(string path)
    {
        using var download = Download.Open(PathOf(path));
        return string.Join("; ", download.Submissions.Select(submission =>
            $"{submission.Student.Name}|{submission.Student.Number}|{(submission.Student.IsLate ? "late" : "")}|{Files(submission)}"));

        static string Files(Submission submission)
        {
            try
            {
                return string.Join(' ', submission.Read().Files.Select(file => file.Name));
            }
            catch (SubmissionException error)
            {
                return error.Message.Split(';')[0];
            }
        }
    }

    private static byte[] Zip(params (string Name, byte[] Bytes)[] files)
    {
        var packed = new MemoryStream();
        using (var zip = new ZipArchive(packed, ZipArchiveMode.Create))
        {
            foreach (var (name, bytes) in files)
            {
                var level = bytes == Code ? CompressionLevel.NoCompression : CompressionLevel.Fastest;
                using var entry = zip.CreateEntry(name, level).Open();
                entry.Write(bytes);
            }
        }

        return packed.ToArray();
    }

    private static byte[] Tar(params (string Name, byte[] Bytes)[] files)
    {
        var packed = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(packed, CompressionLevel.Fastest)))
        {
            foreach (var (name, bytes) in files)
            {
                using var content = new MemoryStream(bytes);
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content });
            }
        }

        return packed.ToArray();
    }
}
