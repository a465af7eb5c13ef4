using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Doors;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Doctor;

/// <summary>A PEM file with a server's certificate chain, which Holdfast does not renew by itself.</summary>
/// <param name="Server">Its user in a sentence, such as <c>the console</c>.</param>
/// <param name="Remedy">How to renew it.</param>
internal sealed record CertificateFile(string Server, string Path, string Remedy)
{
    private const int WarningDays = 30;
    private const int ProblemDays = 7;

    // The file may be on a disk that hangs.
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(5);

    public async Task<Finding> CheckAsync(string node, TimeProvider time, CancellationToken token)
    {
        try
        {
            var (from, until) = await Task.Run(ReadValidity, token).WaitAsync(ReadLimit, time, token);
            var (left, lifetime) = ((until - time.GetUtcNow()).TotalDays, (until - from).TotalDays);

            // An ACME client renews when a third of the lifetime is left, which can be two days.
            var level =
                left <= Math.Min(ProblemDays, lifetime / 10) ? FindingLevel.Problem
                : left <= Math.Min(WarningDays, lifetime / 4) ? FindingLevel.Warning
                : FindingLevel.Ok;
            return Found(level, $"{(left < 0 ? "expired on" : "is valid until")} {until:yyyy-MM-dd}");
        }
        catch (Exception error) when (error is TimeoutException || ReloadingCertificate.IsLoadError(error))
        {
            return Found(FindingLevel.Warning, $"cannot be read from {Path}: {error.Message.TrimEnd('.')}");
        }

        Finding Found(FindingLevel level, string state)
        {
            var remedy = level == FindingLevel.Ok ? null : Remedy;
            return new(node, "certificates", level, $"The certificate of {Server} {state}.", remedy);
        }
    }

    private (DateTimeOffset From, DateTimeOffset Until) ReadValidity()
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(Path);
        if (chain.Count == 0)
            throw new CryptographicException("The file contains no certificate.");
        var first = ConsoleCertificate.FirstToExpire(chain);
        return (first.NotBefore.ToUniversalTime(), first.NotAfter.ToUniversalTime());
    }
}
