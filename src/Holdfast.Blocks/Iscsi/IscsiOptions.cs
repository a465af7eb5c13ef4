using System.Net;

namespace Holdfast.Blocks.Iscsi;

/// <param name="Portals">The addresses to listen on. Port 0 chooses a free port.</param>
public sealed record IscsiOptions(string TargetName, IReadOnlyList<IPEndPoint> Portals)
{
    public const int DefaultPort = 3260;

    /// <summary>All portals form one group, so a registration is valid through each of them.</summary>
    internal const int PortalGroupTag = 1;

    /// <summary>Gets what initiators must log in with, also for discovery; null for no authentication.</summary>
    public ChapAccount? Chap { get; init; }

    /// <summary>Gets whether only root and this account may connect, from this machine.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>Gets what the target proves to an initiator that asks for mutual CHAP.</summary>
    public ChapAccount? MutualChap { get; init; }

    /// <summary>Gets the names that may log in or discover the target. Empty allows all.</summary>
    public IReadOnlyList<string> AllowedInitiators { get; init; } = [];

    public int MaxConnections { get; init; } = 64;

    public TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets how long an initiator may be silent before the target sends it a NOP-In.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Gets how long an initiator may be silent, or accept no data, before its connection is closed.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(60);
}

public sealed record ChapAccount(string User, ReadOnlyMemory<byte> Secret);
