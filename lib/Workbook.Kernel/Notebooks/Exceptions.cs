namespace Workbook.Kernel.Notebooks;

/// <summary>
/// A notebook file that can't be read. The message is one sentence for the author: the file, the
/// place, what to do.
/// </summary>
public sealed class NotebookException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// A site that cannot be made or put in place. The message is one sentence: what is wrong, and what
/// to do.
/// </summary>
public sealed class SiteException(string message, Exception? inner = null) : Exception(message, inner);
