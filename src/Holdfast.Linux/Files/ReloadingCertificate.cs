using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Linux.Files;

/// <summary>A server's certificate in PEM files that another program renews, perhaps not atomically.</summary>
/// <param name="keyFile">Null if the certificate's file has the key.</param>
/// <param name="offline">Whether missing intermediate certificates must not be downloaded.</param>
public sealed class ReloadingCertificate(string certificateFile, string? keyFile = null, bool offline = true)
{
    private readonly Lock _lock = new();
    private (string Chain, string Key, SslStreamCertificateContext Context)? _loaded;
    private string? _reported;

    public static bool IsLoadError(Exception error) =>
        error is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException;

    public static SslStreamCertificateContext Parse(string chain, string key, bool offline = true)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(chain);
        return SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPem(chain, key),
            [.. all.Skip(1)],
            offline
        );
    }

    /// <summary>Returns the certificate in the files, or else the last usable one. Throws if there was none.</summary>
    /// <param name="warn">Is told once why the previous certificate stays in use.</param>
    public SslStreamCertificateContext Current(Action<string>? warn = null)
    {
        lock (_lock)
        {
            try
            {
                // By content, because a copy or a symlink can keep its modification time.
                var chain = File.ReadAllText(certificateFile);
                var key = keyFile is null ? chain : File.ReadAllText(keyFile);
                if (_loaded?.Chain != chain || _loaded?.Key != key)
                {
                    // The parser would skip a truncated intermediate certificate.
                    if (_loaded is not null && chain.AsSpan().Count("-----BEGIN") > chain.AsSpan().Count("-----END"))
                        throw new CryptographicException("The file is incomplete.");
                    _loaded = (chain, key, Parse(chain, key, offline));
                }

                _reported = null;
            }
            catch (Exception error) when (_loaded is not null && IsLoadError(error))
            {
                if (warn is not null && _reported != error.Message)
                {
                    _reported = error.Message;
                    warn($"The previous certificate stays in use until {certificateFile} is fixed: {error.Message}");
                }
            }

            return _loaded!.Value.Context;
        }
    }
}
