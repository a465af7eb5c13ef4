namespace Holdfast.Leash.Tests.Running;

/// <summary>What everything on a node inherits from the service, or suffers by it. That systemd acts upon it is systemd's.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ServiceUnitTests
{
    private static readonly ILookup<string, string> Settings = File.ReadLines(Path.Combine(Root(), "packaging", "systemd", "holdfast.service"))
        .Where(line => !line.StartsWith('#') && line.Contains('=', StringComparison.Ordinal)).Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal);

    [Fact]
    public void One_process_that_runs_out_of_memory_does_not_stop_the_node() => Assert.Equal(["continue"], Settings["OOMPolicy"]);

    [Fact]
    public void Roles_inherit_no_right_to_run_before_the_guard_or_to_lock_memory()
    {
        Assert.Empty(Settings["LimitRTPRIO"]);
        Assert.Empty(Settings["LimitMEMLOCK"]);
    }

    [Theory]
    [InlineData("dbus.service")]
    [InlineData("open-iscsi.service")]
    [InlineData("multipathd.service")]
    public void Roles_stop_before_the_services_that_they_need(string unit) => Assert.Contains(unit, Settings["After"].SelectMany(line => line.Split(' ')));

    private static string Root()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Holdfast.slnx"))) folder = Path.GetDirectoryName(folder) ?? throw new InvalidOperationException($"No Holdfast.slnx above {AppContext.BaseDirectory}.");
        return folder;
    }
}
