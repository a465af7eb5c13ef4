using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Fleet.Tests;

/// <summary>A machine that speaks the real protocol.</summary>
internal sealed class TestMachine : IDisposable
{
    private readonly string _credential = RandomNumberGenerator.GetHexString(64, lowercase: true);
    private readonly string _caFile;
    private readonly string _repository;
    private readonly IVaultBackend _backend;

    public TestMachine(string name, string url, string caPem, string vaultDirectory, TempDirectory folder)
    {
        (Name, VaultDirectory, _caFile) = (name, vaultDirectory, folder[$"{_credential}.pem"]);
        File.WriteAllText(_caFile, caPem);
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.ImportFromPem(caPem);
        Http = new(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new(url),
        };
        var login = $"{name}:{_credential}";
        Http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
        _repository = $"rest:https://{login}@{new Uri(url).Authority}/vaults/{name}/";
        _backend = VaultBackends.Open(
            VaultUrl.Parse(_repository),
            new() { CertificateAuthorityFile = _caFile, Retry = null }
        );
    }

    public string Name { get; }

    public string VaultDirectory { get; }

    public HttpClient Http { get; }

    public string Password { get; private set; } = "";

    public string Claims { get; set; } = "hostname pc\nos linux\nclient restic\nversion 1\n";

    public static string NameOf(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    public static string Summary(string snapshot) => $$"""{"message_type":"summary","snapshot_id":"{{snapshot}}"}""";

    public static async Task<Node> FileAsync(VaultRepository vault, string name, string content) =>
        new()
        {
            Name = name,
            Type = NodeType.File,
            Mode = 0b110_100_100,
            Size = (ulong)content.Length,
            Content = [(await vault.SaveAsync(BlobKind.Data, Encoding.UTF8.GetBytes(content), default)).Id],
        };

    public static async Task<string> SnapshotAsync(VaultRepository vault, BlobId tree)
    {
        await vault.FlushAsync(default);
        // The server must ignore this time and this hold.
        var snapshot = new Snapshot
        {
            Time = DateTimeOffset.UnixEpoch,
            Tree = tree,
            Paths = ["/"],
            Tags = ["hf:hold", "hf:fleet=forged"],
        };
        return (await SnapshotFiles.SaveAsync(vault, snapshot, default)).Id;
    }

    public async Task<HttpStatusCode> EnrollAsync(string token)
    {
        var body = $"secret {token.Split(',')[3]}\ncredential {_credential}\n{Claims}";
        var (status, keys) = await PostAsync("/v1/enroll", body);
        Password = keys["password"].FirstOrDefault() ?? Password;
        return status;
    }

    public async Task<(HttpStatusCode Status, ILookup<string, string> Keys)> PostAsync(string path, string body)
    {
        using var response = await Http.PostAsync(path, new StringContent(body));
        var lines = (await response.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return (
            response.StatusCode,
            lines.Select(line => line.Split(' ', 2)).ToLookup(pair => pair[0], pair => pair[1])
        );
    }

    public async Task<ILookup<string, string>> PollAsync()
    {
        var (status, keys) = await PostAsync("/v1/poll", Claims);
        Assert.Equal(HttpStatusCode.OK, status);
        return keys;
    }

    public async Task<string> StartRunAsync() => Assert.Single((await PollAsync())["run"]);

    public async Task ReportAsync(string run, int exitCode, string output) =>
        Assert.Equal(HttpStatusCode.OK, (await PostAsync($"/v1/runs/{run}/result?exit={exitCode}", output)).Status);

    public async Task<HttpStatusCode> SendAsync(HttpMethod method, string file, byte[]? content = null)
    {
        using var request = new HttpRequestMessage(method, file.StartsWith('/') ? file : $"/vaults/{Name}/{file}");
        request.Content = content is null ? null : new ByteArrayContent(content);
        request.Headers.ExpectContinue = content?.Length > 1000;
        using var response = await Http.SendAsync(request);
        return response.StatusCode;
    }

    public Task<HttpStatusCode> UploadAsync(string kind, byte[] content) =>
        SendAsync(HttpMethod.Post, $"{kind}/{NameOf(content)}", content);

    /// <param name="onDisk">Whether to bypass the server, as its own code does.</param>
    public async Task<VaultRepository> OpenAsync(bool onDisk = false)
    {
        using var password = new VaultPassword(Password);
        return await VaultRepository.OpenAsync(
            onDisk ? new DirectoryBackend(VaultDirectory) : _backend,
            password,
            default
        );
    }

    /// <summary>Uploads a snapshot with one file, <c>/file</c>.</summary>
    public async Task<string> UploadSnapshotAsync(string content)
    {
        await using var vault = await OpenAsync();
        var tree = await new Tree([await FileAsync(vault, "file", content)]).SaveAsync(vault, default);
        return await SnapshotAsync(vault, tree.Id);
    }

    public async Task<string> BackUpAsync(string content)
    {
        var run = await StartRunAsync();
        var snapshot = await UploadSnapshotAsync(content);
        await ReportAsync(run, 0, Summary(snapshot));
        return snapshot;
    }

    public Task<ProcessResult> ResticAsync(params string[] arguments) =>
        TestProcess.RunAsync(
            new ProcessStartInfo("restic", ["--no-cache", "--cacert", _caFile, .. arguments])
            {
                Environment = { ["RESTIC_REPOSITORY"] = _repository, ["RESTIC_PASSWORD"] = Password },
            }
        );

    public void Dispose()
    {
        Http.Dispose();
        _backend.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }
}
