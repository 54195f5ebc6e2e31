using Microsoft.AspNetCore.Html;
using Microsoft.DotNet.Interactive;
using Microsoft.DotNet.Interactive.Commands;
using Microsoft.DotNet.Interactive.Connection;
using Microsoft.DotNet.Interactive.CSharp;
using Microsoft.DotNet.Interactive.Formatting;

// Commands come and events go on the standard streams; a cell that reads the console finds its end,
// and no command.
var (output, input) = (Console.Out, Console.In);
Console.SetIn(TextReader.Null);

// What a value is shown as in VS Code, and plain text beside it for a terminal and for those who do
// not see the page.
Formatter.DefaultMimeType = HtmlFormatter.MimeType;
Formatter.SetPreferredMimeTypesFor(typeof(object), HtmlFormatter.MimeType, PlainTextFormatter.MimeType);
Formatter.SetPreferredMimeTypesFor(typeof(IHtmlContent), HtmlFormatter.MimeType);
Formatter.SetPreferredMimeTypesFor(typeof(string), PlainTextFormatter.MimeType);

using var kernel = new CompositeKernel { new CSharpKernel().UseKernelHelpers().UseWho().UseValueSharing() };
kernel.DefaultKernelName = "csharp";

// In .NET Interactive's last version, display() shows a value under one id and returns another, so
// every update is lost. These functions hide its own, and go a way that keeps the id.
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
