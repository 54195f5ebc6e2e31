using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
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

    private const int MaxBytes = 1 << 20, MaxDepth = 20;

    private readonly List<ListedPage> _pages = [];

    /// <summary>The course with the file's settings; unchanged when there is no such file.</summary>
    /// <exception cref="SiteException">The file has a mistake.</exception>
    public Course Read()
    {
        if (Load() is not { } root) return course;
        var settings = Settings(
            root, "title", "description", "language", "address", "solutions", "pages", "parts", "tagline", "headline");
        List<ListedPart> parts = settings("pages") is { } pages ? [new("", "", [.. List(pages).Select(Page)])] : [];
        return course with
        {
            Cover = course.Cover with
            {
                Title = Text(settings("title")) is { Length: > 0 } title ? title : course.Cover.Title,
                Description = Text(settings("description")),
                Tagline = Text(settings("tagline")),
                Headline = Text(settings("headline")),
                Language = settings("language") is { } language ? ReadLanguage(language) : course.Cover.Language,
            },
            Address = settings("address") is { } address ? Address(address) : null,
            HasSolutions = settings("solutions") is not { } solutions || Truth(solutions),
            Parts = [.. parts, .. List(settings("parts")).Select(Part)],
        };
    }

    private YamlNode? Load()
    {
        var file = new FileInfo(Path.Combine(course.Folder, Name));
        if (file is not { Exists: true, Length: > 0 }) return null;
        if (file.Length > MaxBytes) throw new SiteException($"{Name} has more than 1 MiB; list only the pages there.");
        var line = 1L;
        try
        {
            var text = NotebookFile.Decode(Name, NotebookFile.ReadBytes(file.FullName));
            foreach (var (at, _) in text.Split('\n').Index().Where(row => row.Item.TrimStart(' ').StartsWith('\t')))
                throw Mistake(at + 1, "YAML allows no tab here; indent with spaces.");
            // This pass guards the recursive loader, and finds the line of errors that have none.
            var parser = new Parser(new StringReader(text));
            for (var depth = 0; parser.MoveNext(); depth += parser.Current.NestingIncrease)
            {
                line = parser.Current!.End.Line;
                if (depth > MaxDepth) throw Mistake(line, "the lists are nested too deeply; a part holds only pages.");
                // Aliases can form a circle, or grow beyond any memory.
                if (parser.Current is AnchorAlias) throw Mistake(line, "a text that begins with * needs quotes.");
            }

            var yaml = new YamlStream();
            yaml.Load(new StringReader(text));
            var roots = yaml.Select(document => document.RootNode)
                .Where(node => node is not YamlScalarNode { Value: "" });
            return roots.ToList() is [_, var second, ..]
                ? throw Mistake(second, "a second document begins here; delete the --- above it.")
                : roots.FirstOrDefault();
        }
        catch (NotebookException error)
        {
            throw new SiteException(error.Message, error);
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            var reason = error is YamlException ? $" ({SiteFolder.Reason(error)})" : "";
            throw Mistake(
                (error as YamlException)?.End.Line ?? line,
                $"this is not valid YAML{reason}; check the indentation, repeated names, and quotes around colons.");
        }
    }

    private ListedPart Part(YamlNode node)
    {
        var settings = Settings(node, "title", "description", "pages");
        var pages = settings("pages") ?? throw Mistake(node, "this part has no pages; list them under “pages:”.");
        return new(Text(settings("title")), Text(settings("description")), [.. List(pages).Select(Page)]);
    }

    private ListedPage Page(YamlNode node)
    {
        var settings = node is YamlMappingNode ? Settings(node, "page", "needs") : key => key == "page" ? node : null;
        var file = FileOf(settings("page") ?? throw Mistake(node, "the page has no name; add “page:” and its file."));
        if (CourseFolder.IsPrivate(course, file))
            throw Mistake(node, $"{course.Label(file)} is hidden or a symbolic link, so it is never published.");
        if (CourseFolder.Clash(course, _pages, file) is { } clash) throw Mistake(node, clash);
        if (CoursePage.Reserved.TryGetValue(course.NameOf(file), out var place))
            throw Mistake(node, $"{course.Label(file)} would take the place of {place}; rename the file.");
        _pages.Add(new(course.NameOf(file), file, [.. List(settings("needs")).Select(FileOf).Select(course.NameOf)]));
        var page = _pages[^1];
        if (page.Needs.FirstOrDefault(other => LeadsTo(other, page.Name, [])) is { } need)
            throw Mistake(node, $"“{page.Name}” would build on itself; remove “{need}” from its needs.");
        return page;
    }

    /// <summary>Whether a page is the goal, or builds on it through the pages so far.</summary>
    private bool LeadsTo(string name, string goal, HashSet<string> seen) => name == goal || (seen.Add(name)
        && _pages.Exists(page => page.Name == name && page.Needs.Any(need => LeadsTo(need, goal, seen))));

    /// <summary>A name may lack its extension. The author's file wins over our lecture.</summary>
    private string FileOf(YamlNode node)
    {
        var name = Text(node).Replace('\\', '/');
        if (name.StartsWith("./", StringComparison.Ordinal)) name = name[2..];
        if (Path.IsPathRooted(name) || name.Split('/').Contains(".."))
            throw Mistake(node, $"“{name}” is not a path inside the course's folder; copy the file there.");
        return files.FirstOrDefault(file => course.Label(file) == name)
            ?? files.FirstOrDefault(file => Bare(course.Label(file)) == name)
            ?? files.Where(CourseFolder.IsFolderPage)
                .FirstOrDefault(file => course.Label(file) == $"{name.TrimEnd('/')}/{Path.GetFileName(file)}")
            ?? throw Mistake(node, $"there is no lecture, notebook or Markdown file “{name}”; the nearest name is "
                + $"“{Nearest(Bare(name), files.Select(course.Label).Select(Bare))}”.");

        static string Bare(string file) => CourseFolder.IsPage(file) ? Path.ChangeExtension(file, null) : file;
    }

    /// <summary>Checks a mapping's keys, and returns a function that looks one up.</summary>
    private static Func<string, YamlNode?> Settings(YamlNode node, params string[] keys)
    {
        var all = string.Join(", ", keys);
        if (node is not YamlMappingNode { Children: var settings })
            throw Mistake(node, $"settings belong here; write a name ({all}), a colon, a space and the value.");
        foreach (var key in settings.Keys.Where(key => !keys.Contains(Text(key))))
        {
            // Quarto and Jupyter Book have other names for the same things.
            var meant = Text(key) switch
            {
                "chapters" or "sections" or "contents" => "pages",
                "url" or "site-url" or "baseurl" => "address",
                "caption" or "name" => "title",
                "part" when !keys.Contains("parts") => "title",
                "file" => "page",
                var written => written,
            };
            throw Mistake(
                key, $"there is no setting “{Text(key)}” here; the nearest of {all} is “{Nearest(meant, keys)}”.");
        }

        return key => settings.FirstOrDefault(setting => Text(setting.Key) == key).Value;
    }

    private static IEnumerable<YamlNode> List(YamlNode? node) => node switch
    {
        null => [],
        YamlSequenceNode { Children.Count: > 0 } list => list,
        _ => throw Mistake(node, "a list belongs here; give each entry a line that begins with “- ”."),
    };

    private static string Text(YamlNode? node) => node switch
    {
        null => "",
        YamlScalarNode text => text.Value?.Trim() ?? "",
        _ => throw Mistake(node, "a single text belongs here; put it in quotes."),
    };

    private static bool Truth(YamlNode node) => Text(node).ToLowerInvariant() switch
    {
        "true" or "yes" => true,
        "false" or "no" => false,
        _ => throw Mistake(node, "write true or false here."),
    };

    private static string ReadLanguage(YamlNode node) => LanguageTag().IsMatch(Text(node))
        ? Text(node)
        : throw Mistake(node, "write a language's code here, such as en, ru or zh-CN.");

    [GeneratedRegex("^[A-Za-z]{2,3}(-[A-Za-z0-9]{1,8})*$")]
    private static partial Regex LanguageTag();

    private static string? Address(YamlNode node) =>
        SiteAddress.Parse(Text(node), $"{Name}, line {node.Start.Line}: “address”").Url;

    /// <summary>A name that contains the written one wins, and then the fewest edits.</summary>
    private static string? Nearest(string written, IEnumerable<string> names) => names.MinBy(name =>
        (!name.Contains(written, StringComparison.OrdinalIgnoreCase),
            EditDistance(written.ToUpperInvariant(), name.ToUpperInvariant())));

    private static int EditDistance(string first, string second)
    {
        var row = Enumerable.Range(0, second.Length + 1).ToArray();
        foreach (var letter in first)
        {
            var diagonal = row[0]++;
            for (var at = 1; at < row.Length; at++)
            {
                var change = diagonal + (letter == second[at - 1] ? 0 : 1);
                (diagonal, row[at]) = (row[at], Math.Min(change, Math.Min(row[at], row[at - 1]) + 1));
            }
        }

        return row[^1];
    }

    private static SiteException Mistake(YamlNode node, string sentence) => Mistake(node.Start.Line, sentence);

    private static SiteException Mistake(long line, string sentence) => new($"{Name}, line {line}: {sentence}");
}
