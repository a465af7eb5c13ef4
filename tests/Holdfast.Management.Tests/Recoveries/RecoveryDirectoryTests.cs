using System.Collections.Immutable;
using System.Diagnostics;
using Holdfast.Agent.Recoveries;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Roles;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Recoveries;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class RecoveryDirectoryTests : IDisposable
{
    private readonly TempDirectory _folder = new("holdfast-users-");

    private ResourceSpec Restore =>
        new()
        {
            Name = new("restore"),
            Type = "instant-restore",
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty.Add(
                "target",
                PropertyValue.Of(_folder.Path)
            ),
        };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("cd \"$0\"", "", true)]
    [InlineData("exec 3>\"$0/file\"", "", true)]
    [InlineData("cd \"$0\"", "shop/other", true)]
    [InlineData("cd \"$0\"", "shop/db", false)]
    [InlineData("cd \"$0/..\"", "", false)]
    public async Task Only_the_dependents_of_a_restore_may_use_it_at_a_stop(string use, string unit, bool isReported)
    {
        var other = new ResourceSpec { Name = new("other"), Type = "process" };
        var database = other with { Name = new("db"), DependsOn = [Restore.Name] };
        var role = new RoleSpec { Name = new("shop"), Resources = [Restore, other, database] };
        var usage = RecoveryLifecycle.UsageOf(role, Restore);
        // Like PostgreSQL, the child does not show the environment of its unit.
        string[] arguments = ["-c", $"{use}; env -i sh -c 'echo; read line'; exit", _folder.Path];
        using var process = TestProcess.Start(
            new ProcessStartInfo("sh", arguments)
            {
                RedirectStandardInput = true,
                Environment = { ["HOLDFAST_UNIT"] = unit },
            }
        );
        await process.ReadLineAsync();

        var users = DirectoryUsers.Find(usage.Directories, usage.ExemptUnits);
        process.Input.Close();
        await process.WaitForExitAsync();

        Assert.Equal(isReported ? 2 : 0, users.Count);
    }

    [Theory]
    [InlineData("0::/system.slice/system-postgresql.slice/postgresql@15-main.service\n", true)]
    [InlineData("0::/system.slice/system-postgresql.slice/postgresql@15-test.service\n", false)]
    public void A_dependent_systemd_service_is_known_by_its_cgroup(string cgroups, bool isExempt)
    {
        var database = new ResourceSpec
        {
            Name = new("db"),
            Type = "service",
            DependsOn = [Restore.Name],
            Properties = Restore.Properties.Clear().Add("service", PropertyValue.Of("postgresql@15-main")),
        };
        var usage = RecoveryLifecycle.UsageOf(
            new RoleSpec { Name = new("shop"), Resources = [Restore, database] },
            Restore
        );

        Assert.Equal(isExempt, ProcessOwners.IsInService(cgroups, usage.ExemptUnits));
    }

    [Fact]
    public async Task A_default_mount_point_is_private_and_only_such_a_one_is_removed()
    {
        var parent = Directory.CreateDirectory(Path.Join(_folder.Path, "mounts")).FullName;
        var (standard, custom) = (Path.Join(parent, "shop"), Path.Join(_folder.Path, "custom"));
        foreach (var target in (string[])[standard, custom])
        {
            var command = RecoveryMounts.CreateCommand(target, parent);
            await RecoverySteps.RunAsync(command[0], [.. command[1..], "test", "-d", target]);
            RecoveryMounts.RemoveIfDefault(target, parent);
        }

        await RecoverySteps.RunAsync("sh", "-c", "test $(stat -c %a \"$0\") = 700", parent);
        Assert.False(Directory.Exists(standard));
        Assert.True(Directory.Exists(custom));
    }

    [Fact]
    public async Task A_new_restore_is_refused_in_a_directory_with_other_files()
    {
        var role = new RoleSpec { Name = new("shop"), Resources = [Restore] };
        Directory.CreateDirectory(Path.Join(_folder.Path, "lost+found"));
        Assert.False(await IsRefusedAsync(present: null));

        await File.WriteAllTextAsync(Path.Join(_folder.Path, ".profile"), "");
        Assert.True(await IsRefusedAsync(present: null));
        Assert.False(await IsRefusedAsync(present: role));

        Directory.CreateDirectory(Path.Join(_folder.Path, ".holdfast-instant"));
        Assert.False(await IsRefusedAsync(present: null));

        async Task<bool> IsRefusedAsync(RoleSpec? present)
        {
            var context = new NodeCheckContext(new("a"), [], null!, present);
            var problems = await new InstantRestoreType().CheckOnNodeAsync(role, Restore, context, default);
            return problems.Any(problem => problem.Message.Contains("is not empty", StringComparison.Ordinal));
        }
    }
}
