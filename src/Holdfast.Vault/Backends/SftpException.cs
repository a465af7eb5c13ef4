namespace Holdfast.Vault.Backends;

/// <summary>The server refused a request. The session is still usable.</summary>
internal sealed class SftpException(SftpStatus status, string message) : Exception(message)
{
    public SftpStatus Status => status;
}
