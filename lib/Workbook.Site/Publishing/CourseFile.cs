using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Workbook.Site.Publishing;

/// <summary>Reads <c>course.yml</c>. Each mistake gets one sentence with its line.</summary>
/// <param name="course">The course's folders.</param>
/// <param name="files">The files that can be pages: the author's, and then the workbook's.</param>
internal sealed partial class CourseFile(Course course, IReadOnlyList<string> files)
{
    public const string Name = "course.yml";

    private const int MaxBytes = 1 << 20;
    private const int MaxDepth = 20;

    private static readonly string[] TopKeys =
        ["title", "description", "language", "address", "solutions", "pages", "parts", "files", "tagline", "headline"];

    private readonly List<ListedPage> _pages = [];

    /// <summary>The course with the file's settings; unchanged when there is no such file.</summary>
    /// <exception cref="CommandException">The file has a mistake.</exception>
    public Course Read()
    {
        if (LoadYaml() is not { } root) return course;
        var getSetting = ReadSettings(root, TopKeys);
        List<ListedPart> parts = [];
        if (getSetting("pages") is { } pages) parts.Add(new(Title: "", Description: "", ReadPages(pages)));

        var configuredCourse = ApplySettings(getSetting);
        parts.AddRange(ReadList(getSetting("parts")).Select(ReadPart));
        return configuredCourse with { Parts = parts };
    }

    /// <summary>The course with all settings but its pages, which are not even checked.</summary>
    /// <exception cref="CommandException">The file has a mistake.</exception>
    public Course ReadWithoutPages() => LoadYaml() is { } root ? ApplySettings(ReadSettings(root, TopKeys)) : course;

    private Course ApplySettings(Func<string, YamlNode?> getSetting)
    {
        var title = ReadText(getSetting("title"));
        var cover = course.Cover with
        {
            Title = title.Length > 0 ? title : course.Cover.Title,
            Description = ReadText(getSetting("description")),
            Tagline = ReadText(getSetting("tagline")),
            Headline = ReadText(getSetting("headline")),
            Language = getSetting("language") is { } language ? ReadLanguage(language) : course.Cover.Language,
        };
        var url = getSetting("address") is { } address ? ReadAddress(address) : null;
        bool? solutions = getSetting("solutions") is { } setting ? ReadBoolean(setting) : null;

        return course with
        {
            Cover = cover,
            Address = url,
            Policy = course.Policy with { Solutions = solutions },
            FilePatterns = ReadFilePatterns(getSetting("files")),
        };
    }

    /// <summary>A path as an entry of a list, in quotes where YAML may need them.</summary>
    public static string Quote(string path) =>
        PlainPathRegex().IsMatch(path) ? path : $"'{path.Replace("'", "''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"^[\w.][\w./-]*$")]
    private static partial Regex PlainPathRegex();

    private List<string> ReadFilePatterns(YamlNode? node)
    {
        var isEmpty = node is YamlSequenceNode { Children.Count: 0 } or YamlScalarNode { Value: "" };
        return isEmpty ? [] : [.. ReadList(node).Select(ReadFilePattern)];
    }

    private string ReadFilePattern(YamlNode node)
    {
        var pattern = ReadText(node).Replace('\\', '/');
        // Other tools leave a file out with "!". Without quotes, YAML reads that as a tag.
        if (pattern.StartsWith('!') || !node.Tag.IsEmpty)
            throw CreateError(node, "“!” can't leave a file out; list only public files, or move the private one.");
        if (pattern.Length == 0 || pattern.Any(char.IsControl))
            throw CreateError(node, "write one file, folder or pattern here, such as data/*.txt.");
        if (Path.IsPathRooted(pattern) || !course.Contains(Path.GetFullPath(pattern, course.CourseFileFolder)))
            throw CreateError(node, $"“{pattern}” is not a path inside the course's folder; copy the file there.");
        return pattern;
    }

    private YamlNode? LoadYaml()
    {
        var file = new FileInfo(Path.Combine(course.CourseFileFolder, Name));
        if (file is not { Exists: true, Length: > 0 }) return null;
        if (file.Length > MaxBytes)
            throw new CommandException($"{Name} has more than 1 MiB; list only the pages there.");

        var line = 1L;
        try
        {
            var text = NotebookFile.Decode(Name, NotebookFile.ReadBytes(file.FullName));
            var tabLine = Array.FindIndex(text.Split('\n'), row => row.TrimStart(' ').StartsWith('\t'));
            if (tabLine >= 0) throw CreateError(tabLine + 1, "YAML allows no tab here; indent with spaces.");

            // The loader below is recursive, so this first pass refuses input that would overflow
            // its stack. It also tracks the current line, because some exceptions don't name one.
            var parser = new Parser(new StringReader(text));
            var depth = 0;
            while (parser.MoveNext())
            {
                line = parser.Current!.End.Line;
                if (depth > MaxDepth)
                    throw CreateError(line, "the lists are nested too deeply; a part holds only pages.");
                // Aliases can form a circle, or grow beyond any memory.
                if (parser.Current is AnchorAlias) throw CreateError(line, "a text that begins with * needs quotes.");
                depth += parser.Current.NestingIncrease;
            }

            var yaml = new YamlStream();
            yaml.Load(new StringReader(text));
            var roots = yaml.Select(document => document.RootNode)
                .Where(node => node is not YamlScalarNode { Value: "" })
                .ToList();
            if (roots.Count > 1) throw CreateError(roots[1], "a second document begins here; delete the --- above it.");
            return roots.FirstOrDefault();
        }
        catch (NotebookException error)
        {
            throw new CommandException(error.Message, error);
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            var reason = error is YamlException ? $" ({SiteFolder.ReasonOf(error)})" : "";
            throw CreateError(
                (error as YamlException)?.End.Line ?? line,
                $"this is not valid YAML{reason}; check the indentation, repeated names, and quotes around colons.");
        }
    }

    private ListedPart ReadPart(YamlNode node)
    {
        var getSetting = ReadSettings(node, "title", "description", "pages");
        var pages = getSetting("pages")
            ?? throw CreateError(node, "this part has no pages; list them under “pages:”.");
        return new(ReadText(getSetting("title")), ReadText(getSetting("description")), ReadPages(pages));
    }

    private List<ListedPage> ReadPages(YamlNode node) => [.. ReadList(node).Select(ReadPage)];

    private ListedPage ReadPage(YamlNode node)
    {
        // A page is either a bare name, or a mapping with its name and its prerequisites.
        var nameNode = node;
        YamlNode? needsNode = null;
        if (node is YamlMappingNode)
        {
            var getSetting = ReadSettings(node, "page", "needs");
            nameNode = getSetting("page") ?? throw CreateError(node, "the page has no name; add “page:” and its file.");
            needsNode = getSetting("needs");
        }

        var file = ResolveFile(nameNode);
        if (CourseFolder.IsPrivate(course, file))
            throw CreateError(node, $"{course.LabelOf(file)} is hidden, a backup or a link, so it is never published.");
        if (CourseFolder.DescribeNameClash(course, _pages, file) is { } clash) throw CreateError(node, clash);

        var needs = ReadList(needsNode).Select(ResolveFile).Select(course.NameOf);
        var page = new ListedPage(course.NameOf(file), file, [.. needs]);
        _pages.Add(page);
        if (page.Needs.FirstOrDefault(other => BuildsOn(other, page.Name, visited: [])) is { } need)
            throw CreateError(node, $"“{page.Name}” would build on itself; remove “{need}” from its needs.");
        return page;
    }

    /// <summary>Whether a page is the goal, or builds on it through the pages so far.</summary>
    private bool BuildsOn(string name, string goal, HashSet<string> visited)
    {
        if (name == goal) return true;
        if (!visited.Add(name)) return false;

        var needs = _pages.Where(page => page.Name == name).SelectMany(page => page.Needs);
        return needs.Any(need => BuildsOn(need, goal, visited));
    }

    /// <summary>A name may lack its extension. The author's file wins over our lecture.</summary>
    private string ResolveFile(YamlNode node)
    {
        var name = ReadText(node).Replace('\\', '/');
        if (name.StartsWith("./", StringComparison.Ordinal)) name = name[2..];
        if (Path.IsPathRooted(name) || name.Split('/').Contains(".."))
            throw CreateError(node, $"“{name}” is not a path inside the course's folder; copy the file there.");

        var match = files.FirstOrDefault(file => course.LabelOf(file) == name)
            ?? files.FirstOrDefault(file => StripExtension(course.LabelOf(file)) == name)
            ?? files.FirstOrDefault(IsPageOfNamedFolder);
        if (match is not null) return match;

        var nearest = FindNearestName(StripExtension(name), files.Select(course.LabelOf).Select(StripExtension));
        throw CreateError(
            node, $"there is no lecture, notebook or Markdown file “{name}”; the nearest name is “{nearest}”.");

        bool IsPageOfNamedFolder(string file) =>
            CourseFolder.IsFolderPage(file) && course.LabelOf(file) == $"{name.TrimEnd('/')}/{Path.GetFileName(file)}";

        static string StripExtension(string file) =>
            CourseFolder.IsPage(file) ? Path.ChangeExtension(file, null) : file;
    }

    /// <summary>Checks a mapping's keys, and returns a function that looks one up.</summary>
    private static Func<string, YamlNode?> ReadSettings(YamlNode node, params string[] keys)
    {
        var keyList = string.Join(", ", keys);
        if (node is not YamlMappingNode { Children: var settings })
            throw CreateError(node, $"settings belong here; write a name ({keyList}), a colon, a space and the value.");

        foreach (var key in settings.Keys)
        {
            var name = ReadText(key);
            if (keys.Contains(name)) continue;

            // Quarto and Jupyter Book have other names for the same things.
            var intendedKey = name switch
            {
                "chapters" or "sections" or "contents" => "pages",
                "url" or "site-url" or "baseurl" => "address",
                "caption" or "name" => "title",
                "part" when !keys.Contains("parts") => "title",
                "file" when keys.Contains("page") => "page",
                "resources" or "data" => "files",
                _ => name,
            };
            var nearest = FindNearestName(intendedKey, keys);
            throw CreateError(key, $"there is no setting “{name}” here; the nearest of {keyList} is “{nearest}”.");
        }

        return key => settings.FirstOrDefault(setting => ReadText(setting.Key) == key).Value;
    }

    private static IEnumerable<YamlNode> ReadList(YamlNode? node) => node switch
    {
        null => [],
        YamlSequenceNode { Children.Count: > 0 } list => list,
        _ => throw CreateError(node, "a list belongs here; give each entry a line that begins with “- ”."),
    };

    private static string ReadText(YamlNode? node) => node switch
    {
        null => "",
        YamlScalarNode text => text.Value?.Trim() ?? "",
        _ => throw CreateError(node, "a single text belongs here; put it in quotes."),
    };

    private static bool ReadBoolean(YamlNode node) => ReadText(node).ToLowerInvariant() switch
    {
        "true" or "yes" => true,
        "false" or "no" => false,
        _ => throw CreateError(node, "write true or false here."),
    };

    private static string ReadLanguage(YamlNode node) => LanguageTagRegex().IsMatch(ReadText(node))
        ? ReadText(node)
        : throw CreateError(node, "write a language's code here, such as en, ru or zh-CN.");

    [GeneratedRegex("^[A-Za-z]{2,3}(-[A-Za-z0-9]{1,8})*$")]
    private static partial Regex LanguageTagRegex();

    private static string? ReadAddress(YamlNode node) =>
        SiteAddress.Parse(ReadText(node), $"{Name}, line {node.Start.Line}: “address”").Url;

    /// <summary>
    /// The name to suggest for a typo. Names that contain the input come first, and then those with
    /// the smallest edit distance.
    /// </summary>
    private static string? FindNearestName(string input, IEnumerable<string> names) => names
        .OrderByDescending(name => name.Contains(input, StringComparison.OrdinalIgnoreCase))
        .ThenBy(name => ComputeEditDistance(input.ToUpperInvariant(), name.ToUpperInvariant()))
        .FirstOrDefault();

    /// <summary>
    /// The Levenshtein distance, by the Wagner–Fischer algorithm. Each row of its table holds the
    /// distances from one prefix of the first text to all prefixes of the second. Only the current
    /// row is kept.
    /// </summary>
    private static int ComputeEditDistance(string first, string second)
    {
        var row = Enumerable.Range(0, second.Length + 1).ToArray();
        foreach (var letter in first)
        {
            var diagonal = row[0];
            row[0]++;
            for (var column = 1; column < row.Length; column++)
            {
                var substitution = diagonal + (letter == second[column - 1] ? 0 : 1);
                var insertionOrDeletion = Math.Min(row[column], row[column - 1]) + 1;
                diagonal = row[column];
                row[column] = Math.Min(substitution, insertionOrDeletion);
            }
        }

        return row[^1];
    }

    private static CommandException CreateError(YamlNode node, string sentence) =>
        CreateError(node.Start.Line, sentence);

    private static CommandException CreateError(long line, string sentence) => new($"{Name}, line {line}: {sentence}");
}
