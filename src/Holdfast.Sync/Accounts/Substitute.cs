using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Accounts;

/// <summary>
/// What an entry gets at an endpoint that lacks one of its accounts, and what it should have had. It is stored as an
/// attribute that exists only in the index, so that the substitute never travels back (ADR 190). Pure.
/// </summary>
/// <param name="Given">The access that the endpoint was told to set, in its own IDs.</param>
/// <param name="Original">The true access. Each of its IDs is one more than an index into the accounts.</param>
internal sealed record Substitute(EntryMetadata Given, EntryMetadata Original, IReadOnlyList<SyncAccount> Accounts)
{
    /// <summary>Like every unknown name in this namespace, it is neither set on disk nor read from it.</summary>
    public const string AttributeName = "system.holdfast.substitute";

    private const byte Format = 1;
    private const uint OwnerBits = 0b111_000_000;
    private const uint SetIds = (uint)(UnixFileMode.SetUser | UnixFileMode.SetGroup);

    // IDs of no account. Only an endpoint that cannot set owners is told to, and so keeps its own.
    private const uint Stranger = uint.MaxValue - 2;
    private const uint StrangeGroup = uint.MaxValue - 3;

    /// <summary>Returns the metadata to send to an endpoint that lacks some of its accounts.</summary>
    /// <param name="localId">The endpoint's ID for one of the session's numbers; null if it lacks that account.</param>
    public static EntryMetadata For(
        EntryMetadata wanted,
        EntryKind kind,
        bool canSetOwner,
        Func<bool, uint, uint?> localId,
        AccountTable table
    )
    {
        var ids = AccountIds.Of(wanted).Distinct().ToList();
        var given = canSetOwner ? Private(wanted, kind, localId) : Unowned(wanted, localId);
        var original = AccountIds.Map(AccountIds.AccessOf(wanted), (isGroup, id) =>
            (uint)ids.IndexOf((isGroup, id)) + 1
        );
        var accounts = ids.ConvertAll(one => table.AccountOf(one.IsGroup, one.Id));
        return given.With(AttributeName, new Substitute(AccountIds.AccessOf(given), original, accounts).Encode());
    }

    /// <exception cref="HoldfastException">The attribute is damaged, or of a newer format.</exception>
    public static Substitute? In(EntryMetadata metadata)
    {
        if (metadata.Attributes.Count == 0 || metadata.Find(AttributeName) is not { } value)
            return null;
        using var reader = new BinaryReader(new MemoryStream(value));
        try
        {
            if (reader.ReadByte() != Format)
                throw SyncErrors.InvalidData("the record of a missing account has a newer format");
            var (given, original) = (RowCodec.ReadMetadata(reader), RowCodec.ReadMetadata(reader));
            var accounts = ReadAccounts(reader);
            return AccountIds.Of(original).All(one => one.Id <= accounts.Count)
                ? new(given, original, accounts)
                : throw new FormatException();
        }
        catch (Exception error) when (error is IOException or FormatException)
        {
            throw SyncErrors.InvalidData("the record of a missing account is damaged");
        }
    }

    public static void WriteAccounts(BinaryWriter writer, IEnumerable<SyncAccount> accounts)
    {
        foreach (var (isGroup, id, name) in accounts)
        {
            writer.Write(isGroup);
            writer.Write(id!.Value);
            writer.Write(name ?? "");
        }
    }

    /// <summary>Reads accounts until the stream ends.</summary>
    public static List<SyncAccount> ReadAccounts(BinaryReader reader)
    {
        List<SyncAccount> accounts = [];
        while (reader.BaseStream.Position < reader.BaseStream.Length)
            accounts.Add(
                new(reader.ReadBoolean(), reader.ReadUInt32(), reader.ReadString() is [_, ..] name ? name : null)
            );
        return accounts;
    }

    /// <summary>The true metadata, with whatever was changed at the endpoint since, in the session's numbers.</summary>
    /// <param name="toSession">Renumbers the endpoint's IDs.</param>
    public EntryMetadata Restore(EntryMetadata recorded, Func<bool, uint, uint> toSession, AccountTable table) =>
        MetadataReader.Merge(
            AccountIds.Map(Original, (_, index) => table.NumberOf(Accounts[(int)index - 1])),
            AccountIds.Map(Given, toSession),
            AccountIds.Map(recorded.With(AttributeName, null), toSession)
        );

    // A file keeps an owner who exists here, unless that owner could edit it and so gain a privilege at its source.
    private static EntryMetadata Private(EntryMetadata wanted, EntryKind kind, Func<bool, uint, uint?> localId) =>
        WithoutAcls(wanted).With(MetadataReader.Capability, null) with
        {
            Mode = kind == EntryKind.Symlink ? wanted.Mode : wanted.Mode & OwnerBits,
            Uid = kind == EntryKind.File && IsPrivileged(wanted) ? 0 : localId(false, wanted.Uid) ?? 0,
            Gid = localId(true, wanted.Gid) ?? 0,
        };

    // Such an endpoint owns every file anyway, so the mode stays. An ACL must not admit an account by its number.
    private static EntryMetadata Unowned(EntryMetadata wanted, Func<bool, uint, uint?> localId)
    {
        var hasUnusableAcl = AccountIds
            .Of(wanted with { Uid = 0, Gid = 0 })
            .Any(one => localId(one.IsGroup, one.Id) is null);
        if (hasUnusableAcl)
            wanted = WithoutAcls(wanted) with
            {
                Mode = (wanted.Mode & ~PosixAcl.PermissionBits) | PosixAcl.Of(wanted).ModeWithoutAcl,
            };
        var group = wanted.Gid == wanted.Uid ? Stranger : StrangeGroup;
        return AccountIds.Map(wanted, (isGroup, id) => localId(isGroup, id) ?? (isGroup ? group : Stranger));
    }

    private static bool IsPrivileged(EntryMetadata metadata) =>
        (metadata.Mode & SetIds) != 0 || metadata.Find(MetadataReader.Capability) is not null;

    private static EntryMetadata WithoutAcls(EntryMetadata metadata) =>
        metadata.With(PosixAcl.AccessName, null).With(PosixAcl.DefaultName, null);

    private byte[] Encode()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Format);
        RowCodec.WriteMetadata(writer, Given);
        RowCodec.WriteMetadata(writer, Original);
        WriteAccounts(writer, Accounts);
        return stream.ToArray();
    }
}
