using Holdfast.Protection.Databases.Binlogs;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

[Tier(Tier.Quick), Area(Area.MySql)]
public sealed class BinlogScannerTests
{
    // CREATE DATABASE, CREATE TABLE and INSERT on MariaDB 10.11 and MySQL 9.6. Offsets are from SHOW BINLOG EVENTS.
    private const string MariaDb = """
        /mJpbgbqN2sPAQAAAPwAAAAAAQAAAQAEADEwLjExLjE5LU1hcmlhREItMCtkZWIxMnUxLWxvZwAAAAAAAAAAAAAAAAAAAAAAAAAABuo3axM4
        DQAIABIABAQEBBIAAOQABBoIAAAACAgIAgAAAAoKCgAAAAAAAAoKCgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
        AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABBME
        AA0ICAgKCgoBYfiCmgbqN2ujAQAAAB0AAAAdAQAAAAAAAAAAAADIBQOsBuo3a6EBAAAAKAAAAEUBAAAAAA0AAAB2bS1iaW4uMDAwMDAxew3X
        8AzqN2uiAQAAACoAAABvAQAACAABAAAAAAAAAAAAAAApAAAAAAAAvDU/YAzqN2sCAQAAAFEAAADAAQAACAAEAAAAAAAAAAEAABoAAAAAAAEB
        AAAgVAAAAAAGA3N0ZAQhACEACABzAGNyZWF0ZSBkYXRhYmFzZSBzj389vAzqN2uiAQAAACoAAADqAQAACAACAAAAAAAAAAAAAAApAAAAAAAA
        U1h1MAzqN2sCAQAAAGwAAABWAgAAAAAEAAAAAAAAAAAAACMAAAAAAAEBAAAgVAAAAAAGA3N0ZAQhACEACACBAgAAAAAAAAAAY3JlYXRlIHRh
        YmxlIHMudChpZCBpbnQgcHJpbWFyeSBrZXkpJWSxugzqN2uiAQAAACoAAACAAgAACAADAAAAAAAAAAAAAAAMAAAAAAAA1wdilQzqN2sCAQAA
        AFgAAADYAgAAAAAEAAAAAAAAAAAAABoAAAAAAAEBAAAgVAAAAAAGA3N0ZAQhACEACAAAaW5zZXJ0IGludG8gcy50IHZhbHVlcygxKddVwp4M
        6jdrEAEAAAAfAAAA9wIAAAAAAwAAAAAAAABKzOS4
        """;

    private const string MySql = """
        /mJpbgfqN2sPAQAAAHsAAAB/AAAAAQAEADkuNi4wAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB+o3axMA
        DQAIAAAAAAQABAAAAGMABBoIAAAAAAAAAgAAAAoKCioqABI0AAooAAAB/pceqQfqN2sjAQAAAB8AAACeAAAAgAAAAAAAAAAAACpP3ZYL6jdr
        IQEAAABNAAAA6wAAAAAAAVwhk0IGDRHyp9YC/AAAAAEBAAAAAAAAAAIAAAAAAAAAAAEAAAAAAAAA+mL/7gVkBrDoYQEAhUmfGQvqN2sCAQAA
        AGMAAABOAQAACAAIAAAAAAAAAAEAACwAAAAAAAABIACgRQAAAAAGA3N0ZATgAOAA4AAMAXMAEQQAAAAAAAAAEv8AFABzAGNyZWF0ZSBkYXRh
        YmFzZSBzmqxxhwvqN2shAQAAAE0AAACbAQAAAAABXCGTQgYNEfKn1gL8AAAAAQIAAAAAAAAAAgEAAAAAAAAAAgAAAAAAAADtLQDvBWQGwuhh
        AQDAaluNC+o3awIBAAAAdQAAABACAAAAAAgAAAAAAAAAAAAALAAAAAAAAAEgAKBFAAAAAAYDc3RkBOAA4ADgAAwBcwARBQAAAAAAAAAS/wAT
        AABjcmVhdGUgdGFibGUgcy50KGlkIGludCBwcmltYXJ5IGtleSn/QgwrC+o3ayEBAAAATwAAAF8CAAAAAABcIZNCBg0R8qfWAvwAAAABAwAA
        AAAAAAACAgAAAAAAAAADAAAAAAAAAJq6AO8FZAb8CQHoYQEAp0hTcQvqN2sCAQAAAEcAAACmAgAACAAIAAAAAAAAAAAAAB0AAAAAAAABIACg
        RQAAAAAGA3N0ZATgAOAA4AAS/wAAQkVHSU603AlAC+o3axMBAAAALAAAANICAAAAAGoAAAAAAAEAAXMAAXQAAQMAAAEBAFBR6ZQL6jdrHgEA
        AAAoAAAA+gIAAAAAagAAAAAAEQACAAH/AAEAAAAKSC11C+o3axABAAAAHwAAABkDAAAAAAYAAAAAAAAAZmhyOw==
        """;

    [Fact]
    public void A_MariaDB_log_is_cut_only_between_transactions() =>
        CheckEveryLength(MariaDb, [0, 256, 285, 325, 448, 598, 759], "0-1-3");

    [Fact]
    public void A_MySQL_log_is_cut_only_between_transactions() =>
        CheckEveryLength(MySql, [0, 127, 158, 334, 528, 793], "5c219342-060d-11f2-a7d6-02fc00000001:3");

    [Theory]
    [InlineData(0)]
    [InlineData(255)]
    public void A_scan_stops_before_a_damaged_transaction(byte filler)
    {
        var log = Convert.FromBase64String(MariaDb);
        log.AsSpan(640, 30).Fill(filler);
        var scanner = new BinlogScanner(0, _ => { });

        scanner.Feed(log);

        Assert.Equal((true, 598L), (scanner.IsDamaged, scanner.Boundary));
    }

    private static void CheckEveryLength(string encoded, long[] boundaries, string lastGtid)
    {
        var log = Convert.FromBase64String(encoded);
        List<BinlogTransaction> found = [];
        var scanner = new BinlogScanner(0, found.Add);
        for (var length = 1; length <= log.Length; length++)
        {
            scanner.Feed([log[length - 1]]);
            Assert.Equal(boundaries.Last(boundary => boundary <= length), scanner.Boundary);
        }

        Assert.Equal((3, Gtid.TryParse(lastGtid)), (found.Count, found[^1].Gtid));
    }
}
