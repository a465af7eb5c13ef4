using System.Globalization;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Etcd;

/// <summary>The data of this node's etcd member. The directory itself may be a mount, so it is never moved.</summary>
internal sealed class MemberDirectory(string path)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private readonly string _data = Path.Combine(path, "member");
    private readonly string _marker = Path.Combine(path, "holdfast-damaged");

    public bool HasData => Directory.Exists(_data);

    /// <summary>Has the next <see cref="Clear"/> keep the data, also after a restart.</summary>
    public void MarkDamaged() => DurableFile.Write(_marker, "damaged\n"u8.ToArray(), OwnerOnly);

    /// <summary>Makes room for a new member. The old one must be stopped, and removed from etcd.</summary>
    /// <returns>Where damaged data was kept; null if there was none.</returns>
    public string? Clear(DateTimeOffset now)
    {
        Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
        string? kept = null;
        if (HasData && File.Exists(_marker))
        {
            kept = Path.Combine(path, string.Create(CultureInfo.InvariantCulture, $"damaged-{now:yyyyMMdd-HHmmss}"));
            Directory.Move(_data, kept);
        }
        else if (HasData)
        {
            Directory.Delete(_data, recursive: true);
        }

        File.Delete(_marker);
        DurableFolder.Sync(path);
        return kept;
    }
}
