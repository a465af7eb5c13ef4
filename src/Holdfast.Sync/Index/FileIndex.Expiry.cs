using System.Buffers.Binary;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Index;

// An expiring value begins with its time, big-endian, so that SQLite can compare it.
internal sealed partial class FileIndex
{
    /// <summary>Returns no bytes if the key is not set.</summary>
    public byte[] GetExpiringValue(string key) =>
        GetValue(key) is { Length: > sizeof(long) } value ? value[sizeof(long)..] : [];

    public void SetExpiringValue(string key, ReadOnlySpan<byte> value, DateTimeOffset expiry) =>
        SetValue(key, [.. EncodeTime(expiry), .. value]);

    /// <param name="keyPrefix">The beginning of keys that all have expiring values.</param>
    public void RemoveExpiredValues(string keyPrefix, DateTimeOffset now)
    {
        var lower = ByteText.Encode(keyPrefix);
        byte[] upper = [.. lower[..^1], (byte)(lower[^1] + 1)];
        Write("DELETE FROM state WHERE key >= ?1 AND key < ?2 AND value < ?3")
            .Bind(1, lower)
            .Bind(2, upper)
            .Bind(3, EncodeTime(now))
            .Run();
    }

    private static byte[] EncodeTime(DateTimeOffset time)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, time.UtcTicks);
        return bytes;
    }
}
