using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Model;

/// <summary>
/// The attributes that travel with an entry. An index records them as they were sent, even where its file system or
/// account cannot store them, so that such a loss never travels back as a change.
/// </summary>
public sealed record EntryMetadata
{
    public static EntryMetadata None { get; } = new();

    /// <summary>Gets the permission bits, including setuid, setgid and sticky (at most 07777).</summary>
    public uint Mode { get; init; }

    public uint Uid { get; init; }

    public uint Gid { get; init; }

    /// <summary>Gets the mtime in nanoseconds since 1970. A directory's mtime alone is never a change.</summary>
    public long ModifiedNanoseconds { get; init; }

    /// <summary>Gets the extended attributes, including POSIX ACLs, in ordinal order of their names.</summary>
    public IReadOnlyList<ExtendedAttribute> Attributes { get; init; } = [];

    public bool Equals(EntryMetadata? other) =>
        other is not null && ModifiedNanoseconds == other.ModifiedNanoseconds && EqualsExceptTime(other);

    public bool EqualsExceptTime(EntryMetadata other) =>
        (Mode, Uid, Gid, Attributes.Count) == (other.Mode, other.Uid, other.Gid, other.Attributes.Count)
        && (Attributes.Count == 0 || Attributes.Zip(other.Attributes).All(pair => AreEqual(pair.First, pair.Second)));

    /// <summary>The value of an extended attribute, or null.</summary>
    public byte[]? Find(string name) => Attributes.FirstOrDefault(attribute => attribute.Name == name)?.Value;

    /// <summary>Sets an extended attribute, or removes it if the value is null.</summary>
    public EntryMetadata With(string name, byte[]? value) =>
        this with
        {
            Attributes =
            [
                .. Attributes
                    .Where(attribute => attribute.Name != name)
                    .Concat(value is null ? [] : [new(name, value)])
                    .OrderBy(attribute => attribute.Name, StringComparer.Ordinal),
            ],
        };

    public override int GetHashCode() => HashCode.Combine(Mode, Uid, Gid, ModifiedNanoseconds);

    private static bool AreEqual(ExtendedAttribute a, ExtendedAttribute b) =>
        a.Name == b.Name && a.Value.AsSpan().SequenceEqual(b.Value);
}
