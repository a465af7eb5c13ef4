namespace Holdfast.Leash.Archiving;

/// <summary>Why a WAL file was not archived.</summary>
public sealed class ArchiveException(ArchiveErrorKind kind, string code, string message, string hint)
    : Exception(message)
{
    public ArchiveErrorKind Kind { get; } = kind;

    public string Code { get; } = code;

    public string Hint { get; } = hint;
}
