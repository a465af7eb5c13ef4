namespace Holdfast.Vault.Backends;

/// <summary>SFTP status codes. Those above 8 belong to later versions, but some servers send them anyway.</summary>
internal enum SftpStatus : uint
{
    Ok = 0,
    EndOfFile = 1,
    NoSuchFile = 2,
    PermissionDenied = 3,
    Failure = 4,
    BadMessage = 5,
    Unsupported = 8,
    WriteProtected = 12,
    NoSpace = 14,
    QuotaExceeded = 15,
}
