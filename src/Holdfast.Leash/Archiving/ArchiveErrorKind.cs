namespace Holdfast.Leash.Archiving;

/// <summary>The class of an archiving error, which determines the exit code of <c>database archive</c>.</summary>
public enum ArchiveErrorKind
{
    Invalid,
    Conflict,
    Unavailable,
}
