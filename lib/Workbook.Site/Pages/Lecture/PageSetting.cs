namespace Workbook.Site.Pages;

/// <summary>The surroundings of a page that is no part of a site.</summary>
/// <param name="Resolver">Finds the targets of its relative addresses.</param>
/// <param name="Library">See <see cref="CodeHighlighter.Library"/>.</param>
/// <param name="HiddenSetup">See <see cref="CodeHighlighter.HiddenSetup"/>.</param>
internal sealed record PageSetting(ResolvePath Resolver, string Library, string HiddenSetup);
