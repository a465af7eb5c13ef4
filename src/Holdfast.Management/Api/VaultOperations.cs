using System.Net.Http.Headers;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;
using Microsoft.AspNetCore.Http;
using static Holdfast.Management.Api.Answering;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Vaults, what is in them, and restores.</summary>
internal sealed class VaultOperations(VaultDesk desk, SnapshotDesk snapshots, RestoreDesk restores)
{
    // Long enough to notice that it was the wrong one.
    private const string UsualDelay = "7d";

    private static readonly Dictionary<string, string> InVault = new() { ["vault"] = "Vault name or location." };

    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/vaults", AccessLevel.Viewer, "Lists registered vaults.", RestJson.Default.IReadOnlyListVaultInfo, (http, _) => desk.ListAsync(http.RequestAborted)),
        Send("PUT", "/vaults/{name}", AccessLevel.Admin, "Registers a vault or updates its settings.", RestJson.Default.VaultPut, ApiJson.Default.Done, async (http, by, put) =>
        {
            await desk.PutAsync(NodeApi.Part(http, "name"), put, by, http.RequestAborted);
            return new Done($"Vault {NodeApi.Part(http, "name")} saved.");
        }),
        Act("DELETE", "/vaults/{name}", AccessLevel.Admin, "Unregisters a vault. Its data is kept.", async (http, by) =>
        {
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"Vault {NodeApi.Part(http, "name")} unregistered and its server credentials deleted. Its data is kept.";
        }),
        Act("POST", "/vaults/{name}/test", AccessLevel.Admin, "Tests a vault by opening it and listing its snapshots.", async (http, _) =>
            $"The vault is accessible. Snapshots: {await desk.CatalogueAsync(NodeApi.Part(http, "name"), http.RequestAborted)}."),
        Act("POST", "/vaults/{name}/catalogue", AccessLevel.Admin, "Refreshes the snapshot catalog of a vault.", async (http, _) =>
            $"Catalog refreshed. Snapshots: {await desk.CatalogueAsync(NodeApi.Part(http, "name"), http.RequestAborted)}."),
        Get("/snapshots/{id}/files", AccessLevel.Operator, "Lists a directory of a snapshot.", RestJson.Default.IReadOnlyListSnapshotFile, (http, _) =>
            restores.FilesAsync(VaultOf(http), NodeApi.Part(http, "id"), Text(http, "path") ?? "/", http.RequestAborted)) with { Query = new Dictionary<string, string>(InVault) { ["path"] = "Directory to list. Default: /." } },
        // What was protected is more than its names: whoever reads it might as well restore it.
        new("GET", "/snapshots/{id}/content", AccessLevel.Admin, "Downloads a file from a snapshot, or a directory as a tar archive.", ReadAsync)
        {
            StreamAnswer = "application/octet-stream", Query = new Dictionary<string, string>(InVault) { ["path"] = "File or directory. With a trailing slash, the download is named .tar." },
        },
        Get("/snapshots/{id}/differences", AccessLevel.Operator, "Lists the differences between two snapshots.", RestJson.Default.IReadOnlyListDifferentFile, (http, _) =>
            restores.DifferencesAsync(VaultOf(http), NodeApi.Part(http, "id"), Text(http, "from") ?? "", http.RequestAborted)) with { Query = new Dictionary<string, string>(InVault) { ["from"] = "Snapshot to compare with." } },
        Get("/vaults/{name}/files", AccessLevel.Operator, "Finds files in all snapshots of a vault.", RestJson.Default.IReadOnlyListFoundFile, (http, _) =>
            restores.FindAsync(NodeApi.Part(http, "name"), Text(http, "pattern") ?? "", http.RequestAborted)) with { Query = new Dictionary<string, string> { ["pattern"] = "File name pattern with * and ?. A pattern with a slash matches the full path." } },
        Get("/vaults/{name}/statistics", AccessLevel.Operator, "Returns the restore size and stored size of a vault.", RestJson.Default.VaultFigures, (http, _) => restores.FiguresAsync(NodeApi.Part(http, "name"), http.RequestAborted)),
        Get("/databases", AccessLevel.Operator, "Lists the databases in a vault and their base backups.", RestJson.Default.IReadOnlyListDatabaseInVault, (http, _) =>
            restores.DatabasesAsync(VaultOf(http), http.RequestAborted)) with { Query = InVault },
        Send("POST", "/snapshots/{id}/tags", AccessLevel.Admin, "Changes the tags of a snapshot. This changes its ID.", RestJson.Default.TagsAsked, RestJson.Default.SnapshotDone, (http, by, asked) =>
            snapshots.ChangeTagsAsync(VaultOf(http), NodeApi.Part(http, "id"), asked, by, http.RequestAborted)) with { Query = InVault },
        Answered("POST", "/snapshots/{id}/hold", "Places a legal hold on a snapshot so that it cannot be forgotten.", (http, by) => snapshots.HoldAsync(VaultOf(http), NodeApi.Part(http, "id"), by, http.RequestAborted)),
        Answered("DELETE", "/snapshots/{id}/hold", "Releases the legal hold on a snapshot.", (http, by) => snapshots.ReleaseAsync(VaultOf(http), NodeApi.Part(http, "id"), by, http.RequestAborted)),
        Answered("DELETE", "/snapshots/{id}", "Forgets a snapshot.", (http, by) => snapshots.ForgetAsync(VaultOf(http), NodeApi.Part(http, "id"), Delay(http), by, http.RequestAborted)) with
        {
            Query = new Dictionary<string, string>(InVault) { ["delay"] = $"How long the snapshot can be undeleted, such as 12h or 30d; 0s deletes it immediately. Default: {UsualDelay}." },
        },
        Answered("POST", "/snapshots/{id}/bring-back", "Undeletes a forgotten snapshot within its grace period.", (http, by) => snapshots.BringBackAsync(VaultOf(http), NodeApi.Part(http, "id"), by, http.RequestAborted)),
        // Root writes what is restored wherever it is told to: nobody but an administrator may say that.
        Send("POST", "/restores", AccessLevel.Admin, "Restores files or a database to a node. Supports a dry run.", RestJson.Default.RestoreAsked, RestJson.Default.RestoreAnswer, (http, by, asked) =>
            restores.RestoreAsync(asked, by, http.RequestAborted)),
    ];

    private async Task ReadAsync(HttpContext http, Person by)
    {
        var path = Text(http, "path") ?? throw new HoldfastException(ErrorKind.Invalid, "request.invalid", "path: is missing.", "List paths with GET /api/v1/snapshots/ID/files.");
        using var content = await restores.ReadAsync(VaultOf(http), NodeApi.Part(http, "id"), path, by, http.RequestAborted);
        await NodeApi.FileAsync(http, async begin =>
        {
            // Never shown in the browser, whatever it is: it would speak with this page's rights.
            http.Response.Headers.ContentDisposition = AttachmentOf(path);
            await (await content.Content.ReadAsStreamAsync(http.RequestAborted)).CopyToAsync(begin(), http.RequestAborted);
        });
    }

    /// <summary>What a download is called; for programs that know but the old way, without what would end the name there.</summary>
    internal static string AttachmentOf(string path)
    {
        var name = (path.TrimEnd('/') is { Length: > 0 } inside ? inside[(inside.LastIndexOf('/') + 1)..] : "snapshot") + (path.EndsWith('/') ? ".tar" : "");
        return new ContentDispositionHeaderValue("attachment") { FileName = $"\"{string.Concat(name.Select(letter => char.IsAscii(letter) && !char.IsControl(letter) && letter is not ('"' or '\\') ? letter : '_'))}\"", FileNameStar = name }.ToString();
    }

    private static Operation Answered(string method, string path, string summary, Func<HttpContext, Person, Task<SnapshotDone>> act) => Get(path, AccessLevel.Admin, summary, RestJson.Default.SnapshotDone, act) with { Method = method, Query = InVault };

    private static string VaultOf(HttpContext http) => Text(http, "vault") ?? "";

    private static TimeSpan Delay(HttpContext http) => Durations.TryParse(Text(http, "delay") ?? UsualDelay, out var delay) ? delay
        : throw new HoldfastException(ErrorKind.Invalid, "request.delay-invalid", $"delay: {Durations.Complaint(Text(http, "delay") ?? "")}", "Nothing was changed.");
}
