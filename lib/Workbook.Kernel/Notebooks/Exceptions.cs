namespace Workbook.Kernel.Notebooks;

/// <summary>
/// A notebook file that can't be read. The message is one sentence for the author: the file, the
/// place, what to do.
/// </summary>
public sealed class NotebookException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// A command such as <c>render</c> or <c>grade</c> can't do its job. The message is one sentence:
/// what is wrong, and what to do.
/// </summary>
public sealed class CommandException(string message, Exception? inner = null) : Exception(message, inner);
