namespace Holdfast.Blocks.Iscsi.Login;

/// <summary>The status class and detail of a login response (RFC 7143, 11.13.5).</summary>
internal enum LoginStatus
{
    Success = 0,
    InitiatorError = 0x0200,
    AuthenticationFailure = 0x0201,
    AuthorizationFailure = 0x0202,
    NotFound = 0x0203,
    UnsupportedVersion = 0x0205,
    MissingParameter = 0x0207,
    SessionTypeNotSupported = 0x0209,
    SessionDoesNotExist = 0x020A,
}

internal sealed class LoginRefusedException(LoginStatus status, string message) : Exception(message)
{
    public LoginStatus Status => status;
}
