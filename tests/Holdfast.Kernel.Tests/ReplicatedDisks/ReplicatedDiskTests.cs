using Holdfast.Kernel.Tests.Machine;
using Holdfast.Linux.Processes;
using Xunit.Abstractions;

namespace Holdfast.Kernel.Tests.ReplicatedDisks;

/// <summary>The stages in <c>stages.sh</c> look for every acknowledged record after each fault.</summary>
[Slow]
[Collection(OwnMachineGroup.Name)]
[Tier(Tier.Machine), Area(Area.ReplicatedDisks)]
public sealed class ReplicatedDiskTests(ITestOutputHelper log)
{
    [RootFact]
    public async Task Two_nodes_on_the_real_module_lose_no_record_through_faults_and_routine_work()
    {
        var program = Path.GetFullPath(Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") ?? "dist/holdfast");
        var script = Path.Join(Path.GetDirectoryName(program), "../tests/Holdfast.Kernel.Tests/ReplicatedDisks/run");

        var result = await ProcessRunner.RunAsync(new(script, []), default);

        log.WriteLine(result.Errors);
        Assert.Equal(0, result.ExitCode);
    }
}
