using System.Diagnostics;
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
    [InlineData(
        "anon_Ab3xZ|||MyRaft.cs Times.cs; anon_q7RtP||late|a.cs",
        "anon_Ab3xZ_501_MyRaft.cs", "anon_Ab3xZ_502_Times.cs", "LATE_anon_q7RtP_503_a.cs")]
    [InlineData(
        "20261234|1003||a.cs; lab1|1001||Lab.csproj MyRaft.cs Times.cs; raft2|1002|late|a.cs",
        "lab1_1001_501_MyRaft.cs", "lab1_1001_502_Times.cs", "lab1_1001_505_Lab.csproj", "raft2_LATE_1002_503_a.cs",
        "20261234_1003_504_a.cs")]
    [InlineData(
        "lab2_11111_2026_a|11111||lab2_11111_2026_a.cs; lab2_22222_2026_a|22222||lab2_22222_2026_a.cs",
        "lab2_11111_2026_a.cs", "lab2_22222_2026_a.cs")]
    [InlineData(
        "Default group|||a.cs b.cs",
        "Default group_assignsubmission_file_a.cs", "Default group_assignsubmission_file_b.cs")]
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
        // The list of entries gives the packed size at offset 20, and the flags at offset 8.
        var shortened = Zip(("a.cs", Code));
        shortened[shortened.AsSpan().IndexOf("PK\x01\x02"u8) + 20] -= 3;
        var locked = Zip(("a.cs", Code));
        locked[locked.AsSpan().IndexOf("PK\x01\x02"u8) + 8] |= 1;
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
            ("locked.zip", locked),
            ("long.tgz", Tar((new string('a', 2000) + ".cs", Code))),
            ("rar.rar", "Rar!"u8.ToArray()),
            ("shortened.zip", shortened),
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
                "locked|||locked.zip is damaged or has a password",
                "long|||long.tgz holds more than 1000 characters in a path",
                "rar|||rar.rar is no zip or tar.gz file",
                "shortened|||shortened.zip is damaged or has a password",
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
    public void A_name_is_read_in_the_named_encoding(int codePage, string name)
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage)!;
        WriteZip("class.zip", encoding, $"{name}.cs");

        Assert.Equal($"{name}|||{name}.cs", Summary("class.zip", encoding.WebName));
    }

    [Fact]
    public void A_name_in_UTF_8_stays_as_it_is_whether_or_not_the_zip_file_marks_it()
    {
        WriteZip("marked.zip", Encoding.UTF8, "José.cs");
        WriteZip("unmarked.zip", Encoding.Latin1, Encoding.Latin1.GetString("José.cs"u8));

        Assert.All(["marked.zip", "unmarked.zip"], zip => Assert.Equal("José|||José.cs", Summary(zip, "gbk")));
    }

    /// <summary>In Shift JIS, the second byte of 表 is a backslash.</summary>
    [Theory]
    [InlineData("gbk", "张三/a.cs", "张三/b.cs", "李四/a.cs")]
    [InlineData("shift_jis", "表一/a.cs", "表一/b.cs", "表二/a.cs")]
    [InlineData("windows-1252", "Müller/é.cs", "Müller/è.cs", "Möller/a.cs")]
    public void Names_that_can_not_be_decoded_keep_students_and_files_apart(string encoding, params string[] paths)
    {
        WriteZip("class.zip", CodePagesEncodingProvider.Instance.GetEncoding(encoding)!, paths);

        using var download = Download.Open(PathOf("class.zip"));

        Assert.Equal([1, 2], download.Submissions.Select(submission => submission.Read().Files.Count).Order());
    }

    [Fact, Slow]
    public async Task Names_in_GBK_lose_nobody_in_a_Linux_folder_or_in_its_tar_files()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux allows such names.");
        await ShellAsync("""
            for name in '\325\305\310\375' '\300\356\313\304'; do
              folder=class/$(printf $name); mkdir -p $folder; echo code >$folder/a.cs
            done
            mkdir class/ada; echo code >class/ada/a.cs; echo text >class/ada/$(printf '\300').pdf
            tar czf c.tgz class; tar cf c.tar class
            """);

        using var folder = Download.Open(PathOf("class"));
        var ada = folder.Submissions[^1].Read();
        await ShellAsync("rm -r class");

        Assert.Equal(3, folder.Submissions.Count);
        Assert.Null(ada.EncodingProblem);
        Assert.All(folder.Submissions.SkipLast(1), submission =>
            Assert.True(Assert.Throws<SubmissionException>(submission.Read).IsUngraded));
        Assert.Equal("ada|||a.cs; 张三|||a.cs; 李四|||a.cs", Summary("c.tgz", "gbk"));
        Assert.Equal(3, Summary("c.tgz").Split("; ").Length);
        Assert.Throws<CommandException>(() => Summary("c.tar"));
        using var oneStudent = Download.Open(PathOf("c.tar"), isOneStudent: true);
        Assert.Equal(3, oneStudent.Submissions[0].Read().Files.Count);
    }

    [Theory]
    [InlineData("utf-16", true, null)]
    [InlineData("utf-16BE", true, "gbk")]
    [InlineData("utf-32", true, null)]
    [InlineData("utf-8", true, "gbk")]
    [InlineData("utf-8", false, "gbk", "int 任期; // \ufffd")]
    [InlineData("utf-16", false, "utf-16", "int term;")]
    [InlineData("gbk", false, "gbk")]
    [InlineData("shift_jis", false, "shift_jis", "// 投票を表示する\nvar 表 = \"表\";")]
    [InlineData("latin1", false, "windows-1252", "int größe; // déjà vu")]
    public void A_source_is_read_by_its_mark_or_as_UTF_8_or_in_the_named_encoding(
        string actual, bool hasMark, string? named, string code = "int 任期; // 当前的任期")
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(actual) ?? Encoding.GetEncoding(actual);
        byte[] bytes = [.. hasMark ? encoding.Preamble : [], .. encoding.GetBytes(code)];

        Assert.Equal((code, false), TextDecoder.ForEncoding(named).DecodeFile(bytes));
        Assert.Equal(!hasMark && actual != "utf-8", TextDecoder.Default.DecodeFile(bytes).IsGarbled);
    }

    [Theory, Slow]
    [InlineData(20_001, "cs", "more than 20000 source files")]
    [InlineData(100, "zip", "too many archives")]
    [InlineData(200_001, "txt", "more than 200000 files")]
    public void A_submission_with_too_many_files_gets_one_sentence(int count, string extension, string expected)
    {
        var content = extension == "zip" ? Zip(("a.cs", Code)) : Code;
        var files = Enumerable.Range(0, count).Select(number => ($"{number}.{extension}", content));
        File.WriteAllBytes(PathOf("ada.zip"), Zip([.. files]));
        using var download = Download.Open(PathOf("ada.zip"), isOneStudent: true);

        string Describe() => string.Concat(download.Submissions[0].Read().Problems);

        Assert.Contains(expected, Record.Exception(Describe)?.Message ?? Describe());
    }

    [Fact]
    public void A_tar_file_deep_inside_other_archives_unpacks_to_less()
    {
        var tar = Tar(("zeros.txt", new byte[(64 << 20) + 1]));
        File.WriteAllBytes(PathOf("ada.zip"), Zip(("a.zip", Zip(("b.zip", Zip(("c.tgz", tar)))))));

        Assert.Contains("c.tgz holds more than 64 MiB", Summary("."));
    }

    [Fact]
    public void A_report_of_endless_length_is_refused()
    {
        using var line = new MemoryStream(new byte[17 << 20]);

        Assert.Throws<InvalidDataException>(() => ReportLines.Read(line));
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
        new ProcessStartInfo("sh", ["-c", script]) { WorkingDirectory = _folder.Path })).ExitCode);

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    /// <summary>Each student's name, number, lateness, and files or problem.</summary>
    private string Summary(string path, string? encoding = null)
    {
        using var download = Download.Open(PathOf(path), decoder: TextDecoder.ForEncoding(encoding));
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

    private void WriteZip(string name, Encoding nameEncoding, params string[] paths)
    {
        using var zip = ZipFile.Open(PathOf(name), ZipArchiveMode.Create, nameEncoding);
        foreach (var path in paths)
        {
            using var entry = zip.CreateEntry(path).Open();
            entry.Write(Code);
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
