namespace Holdfast.Blocks.Scsi;

/// <summary>One session of an initiator port. A later session of the same port is another instance.</summary>
internal sealed class Nexus(string port)
{
    /// <summary>Gets the initiator port's name, such as <c>iqn.2026-01.com.example:a,i,0x00023d000001</c>.</summary>
    public string Port { get; } = port;
}
