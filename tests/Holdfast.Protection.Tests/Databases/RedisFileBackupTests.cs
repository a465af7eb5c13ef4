using Holdfast.Protection.Restores;
using static Holdfast.Protection.Tests.Databases.FileBackupLab;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class RedisFileBackupTests
{
    [Theory, Slow]
    [InlineData("appendonly.aof")]
    [InlineData("a größe.aof")]
    public async Task A_backup_during_a_rewrite_loads_and_is_not_restored_under_its_server(string name)
    {
        await using var lab = await CreateAsync();
        var data = Directory.CreateDirectory(lab.PathOf("data")).FullName;
        var socket = lab.PathOf("socket");

        // Debian's server is this program under another name. Its own package would also start a service.
        var program = File.CreateSymbolicLink(lab.PathOf("redis-server"), "/usr/bin/redis-check-rdb").FullName;
        using var server = Start(data);
        Wait.Until(() => Ask("set", "key", "saved") == "OK", "Redis");
        lab.OnData = () =>
        {
            lab.OnData = null;
            Ask("bgrewriteaof");
            Wait.Until(() => !File.Exists($"{data}/appendonlydir/{name}.1.incr.aof"), "the rewrite");
        };

        var backup = await lab.BackUpAsync(Request(data));
        var partial = await lab.BackUpAsync(Request(data) with { Filter = new() { Excludes = new(["*.rdb"]) } });

        // The server replies only when it has finished the rewrite and renamed its temporary manifest.
        Assert.Equal("PONG", Ask("ping"));
        var live = Directory.GetFiles($"{data}/appendonlydir");
        Assert.NotEqual(0, await CountFailuresInPlaceAsync());
        Assert.Equal(live, Directory.GetFiles($"{data}/appendonlydir"));
        await server.StopAsync();
        Assert.Equal(0, await CountFailuresInPlaceAsync());

        using var restored = Start(await lab.RestoreDirectoryAsync(backup.Tree, data));
        await restored.WaitForOutputAsync("DB loaded from append only file");
        Wait.Until(() => Ask("get", "key") == "saved", "the restored key");
        Assert.Null(Assert.Single(backup.Databases).Problem);
        Assert.Empty(backup.ChangedFiles);
        Assert.Equal($"{name}.2.base.rdb is excluded", Assert.Single(partial.Databases).Problem);

        async Task<long> CountFailuresInPlaceAsync()
        {
            var tree = await TreeRestore.FindAsync(lab.Vault, backup.Tree, data, default);
            var request = new RestoreRequest
            {
                Tree = tree,
                Target = data,
                DeleteIn = new(["/"]),
                Sync = false,
            };
            return (await new TreeRestore(lab.Vault, TimeProvider.System).RunAsync(request, default)).Failures;
        }

        TestProcess Start(string directory) =>
            TestProcess.Start(
                program,
                [
                    "--port",
                    "0",
                    "--unixsocket",
                    socket,
                    "--dir",
                    directory,
                    "--appendonly",
                    "yes",
                    "--appendfilename",
                    name,
                ]
            );

        string Ask(params string[] command) => TestProcess.Run("redis-cli", ["-s", socket, .. command]).Output.Trim();
    }
}
