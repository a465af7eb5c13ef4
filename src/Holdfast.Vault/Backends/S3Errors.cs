using Amazon.Runtime;

namespace Holdfast.Vault.Backends;

/// <summary>Translates S3 error responses. Only those that can clear up by themselves are retried.</summary>
internal static class S3Errors
{
    private const int MaxCauseLength = 300;

    // Temporary although their status is 4xx.
    private static readonly string[] TransientCodes =
    [
        "BadDigest",
        "ConditionalRequestConflict",
        "IncompleteBody",
        "OperationAborted",
        "RequestTimeout",
        "SlowDown",
        "XAmzContentSHA256Mismatch",
    ];

    /// <summary>Translates a response. The result is never NotFound, which callers would take for a lost file.</summary>
    public static HoldfastException Translate(IVaultBackend backend, AmazonServiceException response, bool isWrite)
    {
        var code = response.ErrorCode ?? "";
        var cause = Cause(response);
        if (TransientCodes.Contains(code) || code.Contains("Throttl", StringComparison.Ordinal))
            return BackendErrors.Unreachable(backend, cause, response);

        return ((int)response.StatusCode, code) switch
        {
            (413 or 507, _) => BackendErrors.Full(backend, response),
            (< 300 or 408 or 429 or 499 or (>= 500 and not 501), _) => BackendErrors.Unreachable(
                backend,
                cause,
                response
            ),
            _ when code.Contains("Quota", StringComparison.Ordinal) => BackendErrors.Full(backend, response),
            (_, "NoSuchBucket") => Rejected(
                ErrorKind.Invalid,
                "vault.bucket-missing",
                "Check the bucket name, or create the vault: holdfast vault init"
            ),
            (_, "RequestTimeTooSkewed") => Rejected(
                ErrorKind.Forbidden,
                "vault.clock-skew",
                "Synchronize the clocks of this machine and the server."
            ),
            (_, "ExpiredToken" or "InvalidToken" or "TokenRefreshRequired") => Rejected(
                ErrorKind.Forbidden,
                "vault.token-expired",
                "Renew the temporary credentials, including AWS_SESSION_TOKEN."
            ),
            (301, _)
            or (_, "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" or "InvalidRegion") =>
                WrongRegion(backend, cause, response),
            (_, "AccessDenied") when isWrite => Rejected(
                ErrorKind.Forbidden,
                "vault.read-only",
                "Check that the key may put and delete objects, and the bucket's retention settings."
            ),
            (401 or 403, _) => Rejected(
                ErrorKind.Forbidden,
                "vault.login-refused",
                "Check the access key, its secret, the bucket policy and any proxy in between."
            ),
            _ => Rejected(ErrorKind.Invalid, "vault.request-refused", "Check the address and the bucket's settings."),
        };

        HoldfastException Rejected(ErrorKind kind, string errorCode, string hint) =>
            new(
                kind,
                errorCode,
                $"The server of the vault {backend.Location} rejected the request: {cause}.",
                hint,
                response
            );
    }

    public static HoldfastException WrongRegion(IVaultBackend backend, string cause, Exception inner) =>
        new(
            ErrorKind.Invalid,
            "vault.wrong-region",
            $"The region or endpoint of the vault {backend.Location} is wrong: {cause}.",
            "Use the bucket's regional endpoint and set AWS_DEFAULT_REGION, or the region in the vault's login.",
            inner
        );

    // The text comes from the server and ends up in terminals and logs.
    public static string Cause(AmazonServiceException response)
    {
        var text = string.IsNullOrEmpty(response.ErrorCode)
            ? $"HTTP {(int)response.StatusCode} without an S3 error code"
            : $"HTTP {(int)response.StatusCode} {response.ErrorCode}: {response.Message}";
        return string.Concat(text.Take(MaxCauseLength).Select(c => char.IsControl(c) ? ' ' : c)).TrimEnd('.', ' ');
    }
}
