namespace Holdfast.Management.Declarations;

/// <summary>A file's reference to a secret.</summary>
/// <param name="Path">The key that has it, such as <c>vaults.office.password</c>.</param>
/// <param name="Source">One of the constants.</param>
/// <param name="Name">Of the file, variable or sealed secret.</param>
public sealed record SecretReference(string Path, string Source, string Name, int Line, int Column)
{
    public const string File = "file";
    public const string Variable = "env";
    public const string Sealed = "secret";
}
