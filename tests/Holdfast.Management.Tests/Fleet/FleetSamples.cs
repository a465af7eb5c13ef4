using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Fleet;

internal static class FleetSamples
{
    public const string Header = "kind: Policy\nname: office\nschedule: every 6h\n";
    public static readonly DateTimeOffset Now = new(2026, 11, 1, 12, 0, 0, TimeSpan.Zero);

    public static FleetJobStatus Job { get; } =
        new("office-files", "office", Now.AddHours(-1), true, null, Run(FleetRunState.Completed));

    public static FleetRun Run(FleetRunState state, string reason = "") => new("1", "office-files", state, reason, Now);

    public static FleetMachine Machine(string name, params FleetJobStatus[] jobs) =>
        new(name, FleetMachineState.Active, new(), name, "linux", "restic", "0.18", Now, Now, 1024, jobs, []);

    public static FleetView View(params FleetMachine[] machines) =>
        new(new("https://127.0.0.1:7410", null, 1 << 30, Now.AddYears(9)), machines);

    public static Policy Read(string yaml)
    {
        var (policies, problems, _) = PolicyText.Check(yaml, "p.yaml", Policies.PolicySamples.Schema);
        Assert.Empty(problems);
        return Assert.Single(policies);
    }
}
