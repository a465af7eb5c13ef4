namespace Holdfast.Blocks.Tests.Machines;

/// <summary>Backups of a node whose cluster has a recovery key.</summary>
[Slow]
[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class SealedMachineTests
{
    private const string State = "var/lib/holdfast";
    private const string Listing =
        $"cd {State}; find node.json trust backups etcd -printf '%p %y %m %U:%G\\n' | sort; cat trust/* backups/* etcd/*/*";

    [RootFact]
    public async Task The_password_reveals_no_secret_and_only_the_right_key_recovers_the_node()
    {
        using var machine = await SmallMachine.CreateAsync();
        var fingerprint = await CreateNodeAsync(machine, voters: "\"1\"");
        (await machine.Space.HoldfastAsync("recover", "key", "create", machine.Space["other.key"])).Succeeded();

        var output = (await machine.TryBackUpAsync("--exclude", $"!/{State}/trust/*")).Succeeded();

        Assert.Contains($"sealed to recovery key {fingerprint}", output);
        var everything = await ReadVaultAsync(machine);
        Assert.Contains("ordinary", everything);
        Assert.DoesNotContain("SECRET", everything);
        (await RecoverAsync(machine)).FailedWith($"needs the recovery key {fingerprint}");
        (await RecoverAsync(machine, "other.key")).FailedWith("recovery-key.wrong");
        Assert.Equal("", await machine.ShellAsync("ls | grep '^b.raw' || true; ls journal/*.json 2>/dev/null || true"));

        (await RecoverAsync(machine, "right.key")).Succeeded();
        Assert.Equal(await machine.ShellAsync($"cd root; {Listing}"), await machine.InDiskAsync("b.raw", Listing));
        (await machine.TryBackUpAsync("--exclude", "*.sealed")).FailedWith("machine.description-excluded");
    }

    [RootFact]
    public async Task A_voter_among_others_omits_its_store_even_on_a_volume_of_its_own()
    {
        using var machine = await SmallMachine.CreateAsync();
        await CreateNodeAsync(machine, voters: "\"1\",\"2\",\"3\"");
        await machine.ShellAsync(
            $"cd root; rm -r data/*; mv {State}/etcd/* data; rmdir {State}/etcd; ln -s ../../../data {State}/etcd; mv {State}/recovery-key.pub ."
        );
        await machine.BackUpAsync();
        await machine.ShellAsync($"mv root/recovery-key.pub root/{State}");

        await machine.BackUpAsync();

        Assert.DoesNotContain("SECRET", await ReadVaultAsync(machine));
        (await RecoverAsync(machine, "right.key")).Succeeded();
        Assert.Equal("SECRET key\n", await machine.InDiskAsync("b.raw", $"ls -A data; cat {State}/trust/node.key"));
    }

    [RootFact]
    public async Task An_export_needs_no_key_and_says_that_it_is_in_no_cluster()
    {
        using var machine = await SmallMachine.CreateAsync();
        await CreateNodeAsync(machine, voters: "\"1\"");
        await machine.BackUpAsync();

        var result = await machine.Space.HoldfastAsync(
            "export",
            "latest",
            "--format",
            "raw",
            "--target",
            machine.Space["copy.raw"]
        );

        Assert.Contains("is in no cluster", result.Succeeded() + result.Errors);
        Assert.Equal(
            "7\n",
            await machine.InDiskAsync("copy.raw", $"test ! -e {State}/node.json; ls {State}/trust; cat data/kept/7")
        );
    }

    [RootFact]
    public async Task Other_backups_omit_the_secrets_or_warn_and_a_damaged_key_stops_a_machine_backup()
    {
        using var machine = await SmallMachine.CreateAsync();
        await CreateNodeAsync(machine, voters: "\"1\"");
        await machine.ShellAsync("ln -s root/var alias");

        Assert.Contains("are excluded", await BackUpAsync("alias/lib"));
        Assert.DoesNotContain("SECRET", await ReadVaultAsync(machine));
        Assert.DoesNotContain("recovery key", await BackUpAsync("root/etc"));
        Assert.Contains("does not protect", await BackUpAsync($"root/{State}/backups"));
        Assert.Contains("contains the node's keys", await BackUpAsync("--image root.img"));
        Assert.DoesNotContain("recovery key", await BackUpAsync("--image data.img"));

        await machine.ShellAsync($"truncate -s 90 root/{State}/recovery-key.pub");
        (await machine.TryBackUpAsync()).FailedWith("recovery-key.invalid");

        Task<string> BackUpAsync(string arguments) =>
            machine.ShellAsync($"HOLDFAST_STATE=$PWD/root/{State} \"$1\" backup {arguments} 2>&1 || true");
    }

    private static async Task<string> CreateNodeAsync(SmallMachine machine, string voters)
    {
        var fingerprint = await machine.ShellAsync(
            $$"""
            "$1" recover key create right.key >/dev/null
            head -n 1 right.key | cut -d' ' -f4
            openssl pkey -in right.key -pubout -out root/{{State}}/recovery-key.pub
            cd root/{{State}}
            mkdir -p trust backups etcd/member etcd.before-recovery ../holdfast.before-recovery/trust
            echo ordinary >events.jsonl
            echo SECRET key | tee trust/node.key trust/cluster.key backups/daily >etcd/member/db
            echo SECRET old | tee etcd.before-recovery/db store.db-wal >../holdfast.before-recovery/trust/node.key
            chmod 700 trust; chmod 600 trust/*; chown 12:34 etcd/member/db
            echo '{"clusterId":"c1","clusterName":"shop","node":"b","address":"127.0.0.1","store":"Etcd","voter":true,
              "apiPort":0,"voters":[{{voters}}]}' >node.json
            """
        );
        return fingerprint.Trim();
    }

    private static Task<string> ReadVaultAsync(SmallMachine machine) =>
        machine.ShellAsync("restic dump latest / >all.tar; grep -aoE 'SECRET|ordinary' all.tar");

    private static Task<ProcessResult> RecoverAsync(SmallMachine machine, string? key = null) =>
        machine.Space.HoldfastAsync([
            .. "recover node b --yes --file".Split(' '),
            machine.Space["b.raw"],
            "--journal-dir",
            machine.Space["journal"],
            .. key is null ? [] : (string[])["--recovery-key-file", machine.Space[key]],
        ]);
}
