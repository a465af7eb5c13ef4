namespace Holdfast.Management.Declarations;

/// <summary>Something that the files no longer have.</summary>
/// <param name="Kind">An <see cref="Kinds.ObjectKind"/>'s name, or one of the constants.</param>
internal sealed record Removal(string Kind, string Name)
{
    public const string Policy = "Policy";
    public const string Sync = "Sync";
    public const string Job = "Job";
    public const string Role = "Role";
    public const string Calendar = "Calendar";

    /// <summary>Gets how a request confirms it.</summary>
    public string Id => $"{Kind}/{Name}";
}
