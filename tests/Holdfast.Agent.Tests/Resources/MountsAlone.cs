namespace Holdfast.Agent.Tests.Resources;

/// <summary>
/// Tests that read a disk after its unmount. A mount namespace that another test creates meanwhile keeps the file
/// system alive, which then writes to the disk late.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class MountsAlone
{
    public const string Name = "mounts alone";
}
