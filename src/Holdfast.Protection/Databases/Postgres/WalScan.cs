using Holdfast.Vault.Trees;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Collects what a restore must know about the WAL records that recovery will replay.</summary>
internal sealed class WalScan(PostgresBase backup, RecoveryTarget target)
{
    // Resource managers (rmgrlist.h) and their record types.
    private const byte Xlog = 0,
        Transaction = 1,
        Database = 4,
        Tablespace = 5,
        Heap = 10;
    private const int ParameterChange = 0x60,
        Create = 0x00,
        InPlaceUpdate = 0x70,
        Commit = 0x00,
        Abort = 0x20,
        CommitPrepared = 0x30,
        AbortPrepared = 0x40;

    private const long MostMicroseconds = 1000 * 365 * TimeSpan.MicrosecondsPerDay;

    private static readonly DateTimeOffset Epoch = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Lsn? _stop = target switch
    {
        RecoveryTarget.Consistent => backup.Stop,
        RecoveryTarget.Place place => Lsn.TryParse(place.Position),
        _ => null,
    };

    /// <summary>Gets whether a record was seen at which recovery stops.</summary>
    public bool ReachedTarget { get; private set; }

    /// <summary>Gets the locations of new tablespaces. Replay writes to exactly these paths.</summary>
    public List<string> NewTablespaces { get; } = [];

    /// <summary>Gets the highest value of each of <see cref="RecoveryLimits.All"/>.</summary>
    public int[] Limits { get; } = new int[RecoveryLimits.All.Count];

    /// <summary>Gets the start of the last record before the target.</summary>
    public Lsn? LastRecord { get; private set; }

    /// <summary>Gets the last commit or abort before the target.</summary>
    public (Lsn Position, DateTimeOffset Time)? LastCommit { get; private set; }

    /// <summary>Gets the first commit or abort after a target time.</summary>
    public Lsn? FirstLateCommit { get; private set; }

    /// <summary>Gets the first record that the next one does not link to. PostgreSQL takes it for the end.</summary>
    public Lsn? BrokenAfter { get; private set; }

    /// <summary>
    /// Gets the first record after the last commit before the target that takes effect without a commit of its own.
    /// DROP DATABASE, for example, marks the database invalid and deletes its files before it commits.
    /// </summary>
    public Lsn? IrreversibleChange { get; private set; }

    public void Add(Lsn position, ReadOnlySpan<byte> record)
    {
        if (ReachedTarget || position < backup.Start)
            return;
        if (LastRecord is { } last && ReadUInt64LittleEndian(record[8..]) != last.Value)
            BrokenAfter ??= last;

        var (manager, type) = (record[17], record[16] & 0xF0);
        var data = MainData(record[WalRecordReader.RecordHeaderBytes..]);
        if (manager == Tablespace && type == Create && data.Length > 5)
        {
            NewTablespaces.Add(ByteText.Decode(data[4..^1])); // An OID, then a terminated path.
        }
        else if (manager == Xlog && type == ParameterChange && data.Length >= Limits.Length * sizeof(int))
        {
            for (var i = 0; i < Limits.Length; i++)
                Limits[i] = Math.Max(Limits[i], ReadInt32LittleEndian(data[(i * sizeof(int))..]));
        }
        else if (EndTimeOf(record) is { } ended)
        {
            ReachedTarget = target switch
            {
                RecoveryTarget.Moment moment => ended > moment.Time,
                RecoveryTarget.Transaction wanted => (type & 0x70) is Commit or Abort
                    && ReadUInt32LittleEndian(record[4..]) == (uint)wanted.Id,
                _ => false,
            };
            if (!ReachedTarget)
                (IrreversibleChange, LastCommit) = (null, (position, ended));
            else if (target is RecoveryTarget.Moment)
                FirstLateCommit = position;
        }

        // Recovery cannot stop before the base backup is consistent.
        if (position >= backup.Stop && IsIrreversible(manager, type))
            IrreversibleChange ??= position;

        ReachedTarget |= position >= _stop;
        if (!ReachedTarget)
            LastRecord = position;
    }

    /// <summary>The time of a commit or abort record; null for any other.</summary>
    public static DateTimeOffset? EndTimeOf(ReadOnlySpan<byte> record) =>
        record[17] == Transaction
        && (record[16] & 0x70) is Commit or Abort or CommitPrepared or AbortPrepared
        && MainData(record[WalRecordReader.RecordHeaderBytes..]) is { Length: >= sizeof(long) } data
            // No CRC was checked, so the value may be anything.
            ? Epoch.AddTicks(
                Math.Clamp(ReadInt64LittleEndian(data), -MostMicroseconds, MostMicroseconds)
                    * TimeSpan.TicksPerMicrosecond
            )
            : null;

    private static bool IsIrreversible(byte manager, int type) =>
        manager is Database or Tablespace || (manager == Heap && (type & 0x70) == InPlaceUpdate);

    /// <summary>The payload of a record without block references; empty for any other.</summary>
    private static ReadOnlySpan<byte> MainData(ReadOnlySpan<byte> body) =>
        body switch
        {
            [255, _, .. var data] => data, // XLR_BLOCK_ID_DATA_SHORT
            [254, _, _, _, _, .. var data] => data, // XLR_BLOCK_ID_DATA_LONG
            [253, _, _, .. var rest] => MainData(rest), // XLR_BLOCK_ID_ORIGIN
            [252, _, _, _, _, .. var rest] => MainData(rest), // XLR_BLOCK_ID_TOPLEVEL_XID
            _ => [],
        };
}
