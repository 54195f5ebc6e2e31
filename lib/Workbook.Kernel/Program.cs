using System.Text;
using Microsoft.AspNetCore.Html;
using Microsoft.DotNet.Interactive;
using Microsoft.DotNet.Interactive.Commands;
using Microsoft.DotNet.Interactive.Connection;
using Microsoft.DotNet.Interactive.CSharp;
using Microsoft.DotNet.Interactive.Formatting;

// The standard streams carry commands and events, in UTF-8 whatever the locale says. A cell that
// reads the console gets an empty input, so it cannot swallow a command.
var output = TextWriter.Synchronized(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
// The kernel expects a reader that blocks, as the console's does. With any other, it loses a long
// command that follows a slow cell.
var input = TextReader.Synchronized(new StreamReader(Console.OpenStandardInput(), Encoding.UTF8));
Console.SetIn(TextReader.Null);

// Show values as HTML, as VS Code does, and add plain text for terminals and screen readers.
Formatter.DefaultMimeType = HtmlFormatter.MimeType;
Formatter.SetPreferredMimeTypesFor(typeof(object), HtmlFormatter.MimeType, PlainTextFormatter.MimeType);
Formatter.SetPreferredMimeTypesFor(typeof(IHtmlContent), HtmlFormatter.MimeType);
Formatter.SetPreferredMimeTypesFor(typeof(string), PlainTextFormatter.MimeType);

using var kernel = new CompositeKernel { new CSharpKernel().UseKernelHelpers().UseWho().UseValueSharing() };
kernel.DefaultKernelName = "csharp";

// In .NET Interactive's last version, display() shows a value under one id and returns another, so
// every update is lost. These functions hide the built-in ones, and keep the id.
await kernel.SendAsync(new SubmitCode("""
    using DisplayedValue = Microsoft.DotNet.Interactive.Formatting.DisplayedValue;
    static DisplayedValue display(object value, params string[] mimeTypes) => Display(value, mimeTypes);
    static DisplayedValue Display(this object value, params string[] mimeTypes) =>
        Microsoft.DotNet.Interactive.KernelInvocationContext.Current is { } context
            ? Microsoft.DotNet.Interactive.KernelInvocationContextExtensions.Display(context, value, mimeTypes)
            : DisplayExtensions.Display(value, mimeTypes);
    static DisplayedValue DisplayAs(this string value, string mimeType) =>
        Microsoft.DotNet.Interactive.KernelInvocationContext.Current is { } context
            ? Microsoft.DotNet.Interactive.KernelInvocationContextExtensions.DisplayAs(context, value, mimeType)
            : DisplayExtensions.DisplayAs(value, mimeType);
    """));

var here = new Uri("kernel://workbook");
var host = kernel.UseHost(
    KernelCommandAndEventSender.FromTextWriter(output, here),
    KernelCommandAndEventReceiver.FromTextReader(input),
    here);
await host.ConnectAsync();
await Task.Delay(Timeout.Infinite);
