using System.Text;
using Workbook.GoLab;

// Most code pages have no ✓. On Windows, the code page would outlast this program.
var originalEncoding = Console.OutputEncoding;
Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
var exitCode = GoCommand.Run(args, Console.Out, Console.Error);
Console.OutputEncoding = originalEncoding;
return exitCode;
