using System.Buffers.Binary;
using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Locks;

namespace Holdfast.Fleet.Tests;

/// <summary>WAL that a machine archives itself, in a vault that its policy lists under <c>copies</c>.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class CopiedLogTests : OffsiteTest
{
    private const int SegmentBytes = 1 << 20;

    [Fact]
    public async Task A_copy_merges_the_log_that_has_expired_on_the_server_and_no_other()
    {
        var job = await DeclareDirectoryAsync();
        await PutJobsAsync(
            job with
            {
                Kind = "database",
                DataName = "orders",
                Retention = new() { Keep = Keep("last", "1"), Delay = "0s" },
                CopyRules =
                [
                    new(
                        job.Copies![0].Location,
                        new() { Keep = Keep("daily", "30") },
                        new Dictionary<string, PropertyValue>()
                    ),
                ],
            }
        );
        var machine = await EnrollAsync();
        machine.Claims = "os linux\nclient holdfast\n";
        await machine.BackUpAsync("first base");
        await ArchiveAsync(machine, 1, 2, 3);
        Advance(days: 1);
        await machine.BackUpAsync("second base");
        await ArchiveAsync(machine, 4, 5);
        await Server.Maintenance.CopyAsync(default);

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);
        await Admin.CallAsync(FleetApi.Copy.At("pc"), default);
        await Server.Maintenance.CopyAsync(default);

        await using var copy = await OpenAsync(Copies);
        var logs = await DatabaseCatalog.ListAsync(copy, default);
        Assert.Equal([1, 1, 3], logs.Select(log => log.Snapshot.Summary!.TotalFilesProcessed).Order());
    }

    private static ImmutableSortedDictionary<string, string> Keep(string rule, string value) =>
        ImmutableSortedDictionary<string, string>.Empty.Add(rule, value);

    private static byte[] Segment(ulong number)
    {
        var content = new byte[SegmentBytes];
        BinaryPrimitives.WriteUInt16LittleEndian(content, 0xD110);
        BinaryPrimitives.WriteUInt16LittleEndian(content.AsSpan(2), 2);
        BinaryPrimitives.WriteUInt64LittleEndian(content.AsSpan(8), number * SegmentBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(content.AsSpan(24), 7);
        BinaryPrimitives.WriteUInt32LittleEndian(content.AsSpan(32), SegmentBytes);
        return content;
    }

    private async Task ArchiveAsync(TestMachine machine, params ulong[] numbers)
    {
        var spool = new WalSpool(Folder.CreateSubdirectory("spool").FullName);
        foreach (var number in numbers)
        {
            await File.WriteAllBytesAsync(spool.PathOf(new WalSegment(1, number).Name(SegmentBytes)), Segment(number));
            Advance(days: 0.001);
            await using var vault = await machine.OpenAsync();
            await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, default);
            await new PostgresLogBackup(vault, held, TimeProvider.System).RunAsync("orders", spool, default);
        }
    }
}
