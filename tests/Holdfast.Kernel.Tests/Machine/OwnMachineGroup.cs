namespace Holdfast.Kernel.Tests.Machine;

/// <summary>Tests that each start a machine of their own. Nothing runs beside them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class OwnMachineGroup
{
    public const string Name = "own machine";
}
