using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// CodeMirror as one plain script, because a page that was opened from a file can't load modules.
/// Each of its packages is one CommonJS file, so joining them needs no bundler.
/// </summary>
internal static class CodeMirrorScript
{
    /// <summary>The packages that the editor uses, and all that they need.</summary>
    public static IReadOnlyList<PinnedScript> Packages { get; } =
    [
        PinPackage("@codemirror/autocomplete", "6.20.4", "dist/index.cjs", 90_697,
            "+D5wN5boMj5+sSP/K2BfjHtj9u1+F0FG4LH8C3BJxv24+GEZWH7/pggwvlQNi7CE"),
        PinPackage("@codemirror/commands", "6.11.2", "dist/index.cjs", 88_126,
            "33t7RK9x2auO82yQ2fSFXcv6RqAXo5LBRsFFcN4aR4NAaArYlzy6XQPoMivGaeL0"),
        PinPackage("@codemirror/language", "6.13.2", "dist/index.cjs", 98_696,
            "BJ3/LFQ6o5Oi76wMAC0cWfoFrLm6NR+y8UZpEUgVCQ8d3GftToDwsfSYoTZCzqEh"),
        PinPackage("@codemirror/legacy-modes", "6.5.5", "mode/clike.cjs", 39_281,
            "qXK4PGOARo5lCP1IafWCt8ktZwHfABLesNxMwvoMEGrpfqi1RChHSpRhaE/h19ut"),
        PinPackage("@codemirror/lint", "6.9.8", "dist/index.cjs", 36_640,
            "TTu+IF9iA+MS9t1Ihv1aUA1BiTqksthKxdHa7v6x07YPdYpPz4T00SpZwH3v7gS4"),
        PinPackage("@codemirror/search", "6.7.3", "dist/index.cjs", 49_528,
            "89FJKI3WPn5eA58Pd7Lk5SxRX561ZHKuzrgK7SysGrx4Cf3rDLNt4/rqsUnhYDfL"),
        PinPackage("@codemirror/state", "6.7.6", "dist/index.cjs", 147_725,
            "wZLAe0VyuHzJTwmh2hokscG82SBzVs69zsue+DkUiMQxA3s7fMBARjan33eZE7z0"),
        PinPackage("@codemirror/streamparser", "6.0.0", "dist/index.cjs", 5_147,
            "/4gOzXXBpHnCDoWly88rrBfa3Qr/LZyTKiMbptcbfIqrBytmuNU8WlE5viaSyRBn"),
        PinPackage("@codemirror/view", "6.45.0", "dist/index.cjs", 507_672,
            "uIS5BQL06kbT9uOJy4oN39Yh0tKW6h7+JQT4eC0rPQXkEMXTBFJ/5sWJYkYbLNYM"),
        PinPackage("@lezer/common", "1.5.7", "dist/index.cjs", 86_640,
            "e0f2lsRfnC39le7nYmpGWVKgfFnFFCc84vcAGgspqsLM2PiEOZ0xWtfPrx06kaUs"),
        PinPackage("@lezer/highlight", "1.2.5", "dist/index.cjs", 30_108,
            "vSbUyEnWYIG56q+BXnvmLdP8ylSex2bbK3tnz1tcFRCWAnFEm2rgsBb+JUDixFsf"),
        PinPackage("@marijn/find-cluster-break", "1.0.4", "dist/index.cjs", 4_233,
            "iArXVO3aulfEKyJFAa8+sUKu2J3ZW62WvaAFekHPDnnwcZXuEc6RqAmwK/bO6zn1"),
        PinPackage("crelt", "1.0.7", "dist/index.cjs", 983,
            "GMjftOuOtDoS2uNveSCLfpjUL5clVeJsYCI3sAU12UjaEz9gD12uVRjZG5KdK+sT"),
        PinPackage("style-mod", "4.1.5", "dist/style-mod.cjs", 7_747,
            "qJM7xC5L5J5FnoZ/vA63doB9fgNTJ8iDnSoFGEFMOpuI7fMT9KvGtC5kE/Q49OHw"),
        PinPackage("w3c-keyname", "2.2.8", "index.cjs", 2_777,
            "pMr8u31gAdB7s4JiRJ50V8AezKdvLSxVFDzUs+8R6gL5WY8oUkKs3DvFzks4RksY"),
    ];

    /// <summary>
    /// Joins the packages. The script declares <c>codeMirror(package)</c>, which returns a
    /// package's exports.
    /// </summary>
    /// <returns>The script; null if a package could not be fetched.</returns>
    public static async Task<string?> JoinAsync(ScriptStore store, CancellationToken cancellationToken)
    {
        if (await store.FindAllAsync(Packages, cancellationToken) is not { } files) return null;
        var modules = Packages.Zip(files, (package, file) =>
            $"\"{package.Package}\"(module, exports, require) {{\n{File.ReadAllText(file)}\n}},\n");
        return $$"""
            // CodeMirror. Copyright (C) Marijn Haverbeke and others.
            // This site's third-party notices have its MIT license.
            window.codeMirror = ((modules, loaded) => function require(name) {
              if (!loaded[name]) modules[name](loaded[name] = { exports: {} }, loaded[name].exports, require);
              return loaded[name].exports;
            })({
            {{string.Concat(modules)}}
            }, {});

            """;
    }

    private static PinnedScript PinPackage(string package, string version, string path, int bytes, string sha384)
    {
        var name = package.TrimStart('@').Replace('/', '-');
        return new(package, version, path, sha384, $"{name}-{version}.cjs", bytes);
    }
}
