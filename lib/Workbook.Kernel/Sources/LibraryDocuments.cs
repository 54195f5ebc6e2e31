using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace Workbook.Kernel.Sources;

/// <summary>
/// Reads a library's portable PDB: the source files of each type, and the line where each method's
/// code starts.
/// </summary>
internal sealed class LibraryDocuments
{
    /// <summary>
    /// The compiler's list of files for types without a method of their own (portable PDB
    /// specification, TypeDefinitionDocuments).
    /// </summary>
    private static readonly Guid TypeDefinitionDocuments = new("932e74bc-dba9-4478-8d46-0f32a7bab3d3");

    private readonly Dictionary<EntityHandle, SortedSet<string>> _filesByType = [];
    private readonly Dictionary<EntityHandle, (string File, int Line)> _bodiesByMethod = [];

    private LibraryDocuments(MetadataReader library, MetadataReader pdb)
    {
        ReadMethods(library, pdb);
        ReadTypesWithoutMethods(library, pdb);
    }

    private void ReadMethods(MetadataReader library, MetadataReader pdb)
    {
        foreach (var handle in pdb.MethodDebugInformation)
        {
            var information = pdb.GetMethodDebugInformation(handle);
            if (information.SequencePointsBlob.IsNil) continue;
            var firstPoint = information.GetSequencePoints().FirstOrDefault(point => !point.IsHidden);
            if (firstPoint.Document.IsNil) continue;
            var file = PathOf(pdb, firstPoint.Document);
            var method = handle.ToDefinitionHandle();
            AddFile(library, library.GetMethodDefinition(method).GetDeclaringType(), file);

            // The code of an async method or an iterator is in a class that the compiler made; the
            // method itself only starts it.
            var kickoff = information.GetStateMachineKickoffMethod();
            _bodiesByMethod.TryAdd(kickoff.IsNil ? method : kickoff, (file, firstPoint.StartLine));
        }
    }

    private void ReadTypesWithoutMethods(MetadataReader library, MetadataReader pdb)
    {
        foreach (var handle in pdb.CustomDebugInformation)
        {
            var information = pdb.GetCustomDebugInformation(handle);
            if (information.Parent.Kind != HandleKind.TypeDefinition
                || pdb.GetGuid(information.Kind) != TypeDefinitionDocuments)
            {
                continue;
            }

            var blob = pdb.GetBlobReader(information.Value);
            while (blob.RemainingBytes > 0)
            {
                var document = MetadataTokens.DocumentHandle(blob.ReadCompressedInteger());
                AddFile(library, (TypeDefinitionHandle)information.Parent, PathOf(pdb, document));
            }
        }
    }

    /// <summary>
    /// Reads the PDB beside a library; null when there is none, or it does not belong to it.
    /// </summary>
    public static LibraryDocuments? Read(string library)
    {
        var file = Path.ChangeExtension(library, ".pdb");
        if (!File.Exists(file)) return null;
        try
        {
            using var image = new PEReader(File.OpenRead(library));
            using var pdb = MetadataReaderProvider.FromPortablePdbStream(File.OpenRead(file));
            var codeView = image.ReadDebugDirectory()
                .FirstOrDefault(entry => entry.Type == DebugDirectoryEntryType.CodeView);
            var id = new BlobContentId(pdb.GetMetadataReader().DebugMetadataHeader!.Id);
            var isMatch = codeView.DataSize > 0 && image.ReadCodeViewDebugDirectoryData(codeView).Guid == id.Guid;
            return isMatch ? new LibraryDocuments(image.GetMetadataReader(), pdb.GetMetadataReader()) : null;
        }
        catch (Exception error) when (error is IOException
            or UnauthorizedAccessException
            or BadImageFormatException
            or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>
    /// The files that a type, given by its token, is written in; the paths are those of the
    /// compiler.
    /// </summary>
    public IReadOnlyCollection<string> FilesOf(int typeToken) =>
        _filesByType.GetValueOrDefault(MetadataTokens.EntityHandle(typeToken)) ?? [];

    /// <summary>
    /// The start of a method's code, by the method's token; null when it has no code of its own.
    /// </summary>
    public (string File, int Line)? BodyOf(int methodToken) =>
        _bodiesByMethod.TryGetValue(MetadataTokens.EntityHandle(methodToken), out var body) ? body : null;

    /// <summary>A file belongs to a type and to those around it.</summary>
    private void AddFile(MetadataReader library, TypeDefinitionHandle type, string file)
    {
        while (!type.IsNil)
        {
            if (!_filesByType.ContainsKey(type)) _filesByType[type] = new SortedSet<string>(StringComparer.Ordinal);
            _filesByType[type].Add(file);
            type = library.GetTypeDefinition(type).GetDeclaringType();
        }
    }

    private static string PathOf(MetadataReader pdb, DocumentHandle document) =>
        pdb.GetString(pdb.GetDocument(document).Name);
}
