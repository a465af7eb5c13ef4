using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>The workload and the commands that the upgrade tests share.</summary>
internal static class UpgradeSteps
{
    /// <summary>The file with the numbers that <see cref="Ledger"/> has acknowledged.</summary>
    public const string Data = "/srv/ledger/data/numbers";

    /// <summary>A role that stores numbers on the shared disk <c>ledger</c>.</summary>
    public const string Ledger = $$"""
        roles:
          ledger:
            preferred-owners: [a]
            resources:
              disk: { type: disk, device: /dev/shared/ledger, target: /srv/ledger, fence: lease }
              folder:
                type: script
                online: [/usr/bin/install, -d, -o, nobody, /srv/ledger/data]
                offline: [/usr/bin/true]
                depends-on: [disk]
                user: root
              address: { type: ip-address, address: 10.77.0.180/24 }
              service:
                type: process
                command: [/usr/bin/perl, /opt/services/ledger.pl, "7180", {{Data}}]
                user: nobody
                depends-on: [folder, address]
                probes:
                  - { tcp: "127.0.0.1:7180" }
        """;

    public static readonly TimeSpan WalkLimit = TimeSpan.FromMinutes(4);

    /// <summary>Points the link at another build, as an installer does. Running processes are not affected.</summary>
    public static async Task InstallAsync(int build, params LabHost[] hosts)
    {
        foreach (var host in hosts)
            await host.ShellAsync($"ln -sfn /opt/builds/{build} /opt/holdfast");
    }

    /// <summary>Runs a command that restarts node after node, which takes longer than other commands may.</summary>
    public static async Task WalkAsync(LabHost host, params string[] arguments)
    {
        var result = await host.RunAsync(["holdfast", .. arguments], WalkLimit);
        Assert.True(result.ExitCode == 0, $"{result.ExitCode}: {result.Output}");
    }
}
