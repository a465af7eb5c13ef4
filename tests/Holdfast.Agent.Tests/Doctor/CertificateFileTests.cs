using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Doctor;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Tests.Doctor;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CertificateFileTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(365, 31, FindingLevel.Ok)]
    [InlineData(365, 29, FindingLevel.Warning)]
    [InlineData(365, 6, FindingLevel.Problem)]
    [InlineData(365, -1, FindingLevel.Problem)]
    [InlineData(6, 2, FindingLevel.Ok)]
    [InlineData(6, 1, FindingLevel.Warning)]
    public async Task The_level_depends_on_the_days_left_and_the_lifetime(int lifetime, int left, FindingLevel level)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var until = TimeProvider.System.GetUtcNow().AddDays(left);
        var request = new CertificateRequest("CN=vault", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(until.AddDays(-lifetime), until);

        var finding = await CheckAsync($"{key.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}");

        Assert.Equal(level, finding.Level);
    }

    [Fact]
    public async Task A_file_without_a_certificate_is_a_warning() =>
        Assert.Equal(FindingLevel.Warning, (await CheckAsync("")).Level);

    private async Task<Finding> CheckAsync(string pem)
    {
        CertificateFile file = new("the console", _directory["chain.pem"], "Replace it.");
        await File.WriteAllTextAsync(file.Path, pem);
        return await file.CheckAsync("a", TimeProvider.System, default);
    }
}
