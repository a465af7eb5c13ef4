using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// What an endpoint stores about its link with one peer: both journals are reconciled up to these sequence numbers,
/// except for the pending paths.
/// </summary>
/// <param name="Settings">A digest of the rule and the filters. Progress under other settings does not count.</param>
/// <param name="Generation">Counts the saves.</param>
/// <param name="PeerGeneration">A generation that the peer has stored durably. A peer with less was rolled back.</param>
internal sealed record Cursor(
    ReplicaId Own,
    ReplicaId Peer,
    string PeerMountPoint,
    ulong Settings,
    long Generation,
    long PeerGeneration,
    long OwnSequence,
    long PeerSequence,
    IReadOnlyList<SyncPath> Pending
)
{
    private const byte Format = 1;

    /// <summary>Gets the earlier losses here that count against the next plan, so that a hold lasts.</summary>
    public Losses OwnLosses { get; init; }

    public Losses PeerLosses { get; init; }

    /// <summary>Gets a digest of the peer's path and file system; 0 if it was not recorded.</summary>
    public ulong PeerPlace { get; init; }

    /// <summary>Gets whether a one-way sync has passed over rejected changes, which a full comparison finds.</summary>
    public bool SkipsRejected { get; init; }

    /// <summary>Gets the rules under which the endpoints were last compared.</summary>
    public AccessRules Access { get; init; }

    /// <summary>Returns null for anything unreadable, which only costs a full comparison.</summary>
    public static Cursor? Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty || bytes.Span[0] != Format)
            return null;
        using var reader = new BinaryReader(new MemoryStream(bytes[1..].ToArray()));
        try
        {
            var pending = new List<SyncPath>();
            var cursor = new Cursor(
                new(reader.ReadUInt64()),
                new(reader.ReadUInt64()),
                reader.ReadString(),
                reader.ReadUInt64(),
                reader.ReadInt64(),
                reader.ReadInt64(),
                reader.ReadInt64(),
                reader.ReadInt64(),
                pending
            );
            for (var count = reader.ReadInt32(); count > 0; count--)
            {
                var length = reader.ReadUInt16();
                if (
                    !SyncPath.TryCreate(reader.ReadBytes(length), out var path)
                    || path.IsRoot
                    || path.Bytes.Length != length
                )
                    return null;
                pending.Add(path);
            }

            cursor = cursor with { OwnLosses = ReadLosses(reader), PeerLosses = ReadLosses(reader) };

            // Release 448f6733 neither writes nor reads the remaining fields.
            return reader.BaseStream.Position == reader.BaseStream.Length
                ? cursor
                : cursor with
                {
                    OwnLosses = cursor.OwnLosses with { Reverted = reader.ReadUInt32() },
                    PeerLosses = cursor.PeerLosses with { Reverted = reader.ReadUInt32() },
                    PeerPlace = reader.ReadUInt64(),
                    SkipsRejected = reader.ReadBoolean(),
                    Access = (AccessRules)Math.Max(0, reader.BaseStream.ReadByte()), // Release ceb5af3c wrote none.
                };
        }
        catch (Exception exception) when (exception is IOException or FormatException)
        {
            return null;
        }
    }

    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Format);
        writer.Write(Own.Value);
        writer.Write(Peer.Value);
        writer.Write(PeerMountPoint);
        writer.Write(Settings);
        writer.Write(Generation);
        writer.Write(PeerGeneration);
        writer.Write(OwnSequence);
        writer.Write(PeerSequence);
        writer.Write(Pending.Count);
        foreach (var path in Pending)
        {
            writer.Write((ushort)path.Bytes.Length);
            writer.Write(path.Bytes);
        }

        Write(writer, OwnLosses);
        Write(writer, PeerLosses);
        writer.Write(uint.CreateSaturating(OwnLosses.Reverted));
        writer.Write(uint.CreateSaturating(PeerLosses.Reverted));
        writer.Write(PeerPlace);
        writer.Write(SkipsRejected);
        writer.Write((byte)Access);
        return stream.ToArray();
    }

    private static Losses ReadLosses(BinaryReader reader) =>
        new(reader.ReadUInt32(), reader.ReadUInt32(), reader.ReadUInt32());

    private static void Write(BinaryWriter writer, Losses losses)
    {
        writer.Write(uint.CreateSaturating(losses.Deleted));
        writer.Write(uint.CreateSaturating(losses.Emptied));
        writer.Write(uint.CreateSaturating(losses.Overwritten));
    }
}
