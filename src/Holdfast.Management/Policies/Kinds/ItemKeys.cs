namespace Holdfast.Management.Policies.Kinds;

/// <summary>The optional keys of a policy's item.</summary>
[Flags]
internal enum ItemKeys
{
    None = 0,
    Node = 1,
    With = 2,
    Exclude = 4,
    FileSystems = 8,
    AllowEmpty = 16,
    Server = 32,
    SqlServer = 64,
}
