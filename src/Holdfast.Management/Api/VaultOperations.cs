using System.Net.Http.Headers;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Hosting;
using Holdfast.Management.Capacity;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;
using Microsoft.AspNetCore.Http;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Vaults, what is in them, and restores.</summary>
internal sealed class VaultOperations(
    VaultDesk desk, VaultWatch probes, CapacityWatch capacity, SnapshotDesk snapshots, RestoreDesk restores,
    Policies.PolicyKeeper keeper)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        VaultApi.List.HandledBy(async (http, _) => (IReadOnlyList<VaultInfo>)[.. (await desk.ListAsync(http.RequestAborted)).Select(probes.Annotate)]),
        VaultApi.Put.HandledBy(async (http, by, put) =>
        {
            var name = NodeApi.Part(http, "name");
            var before = desk.All.FirstOrDefault(vault => vault.Name == name)?.Location;
            var (created, unfollowed) = await keeper.FollowAsync(
                name, () => desk.PutAsync(name, put, by, http.RequestAborted), http.RequestAborted);
            var saved = desk.Require(name);
            var isMoved = before is not null && before != saved.Location && keeper.IsUsed(name);
            var moved = isMoved ? await DescribeMoveAsync(saved, http.RequestAborted) : null;
            var warning = string.Join(' ', new[] { created, moved, unfollowed }.OfType<string>());
            var sheet = " Save its recovery sheet: without the password, the backups cannot be read.";
            return new Done($"Vault {name} {(put.Create ? "created" : "saved")}.{(saved.SheetUnsaved ? sheet : "")}")
            {
                Warning = warning.Length == 0 ? null : warning,
            };
        }),
        VaultApi.Delete.HandledBy(async (http, by) =>
        {
            var password = SealedPassword.IsReference(desk.Require(NodeApi.Part(http, "name")).PasswordFile) ? " Its sealed password is deleted once no job uses it; keep the recovery sheet." : "";
            await desk.RemoveAsync(NodeApi.Part(http, "name"), by, http.RequestAborted);
            return $"Vault {NodeApi.Part(http, "name")} unregistered and its server credentials deleted. Its data is kept.{password}";
        }),
        VaultApi.GetAccess.HandledBy((http, by) => desk.GetAccessAsync(NodeApi.Part(http, "name"), by, http.RequestAborted)),
        VaultApi.ShowSheet.HandledBy((http, by) => desk.ShowSheetAsync(NodeApi.Part(http, "name"), by, http.RequestAborted)),
        VaultApi.ConfirmSheet.HandledBy(async (http, by, confirmation) =>
        {
            await desk.ConfirmSheetAsync(NodeApi.Part(http, "name"), confirmation.Revision, by, http.RequestAborted);
            return new Done($"The recovery sheet of vault {NodeApi.Part(http, "name")} is marked as saved.");
        }),
        VaultApi.Test.HandledBy(async (http, _) =>
            $"The vault is accessible. Snapshots: {await RefreshAsync(NodeApi.Part(http, "name"), http.RequestAborted)}."),
        VaultApi.RefreshCatalog.HandledBy(async (http, _) =>
            $"Catalog refreshed. Snapshots: {await RefreshAsync(NodeApi.Part(http, "name"), http.RequestAborted)}."),
        SnapshotApi.ListFiles.HandledBy((http, by) =>
            restores.FilesAsync(VaultOf(http), NodeApi.Part(http, "id"), Text(http, "path") ?? "/", InsideOf(http, by), http.RequestAborted)),
        SnapshotApi.Download.StreamedBy(ReadAsync),
        SnapshotApi.Compare.HandledBy((http, _) =>
            restores.DifferencesAsync(VaultOf(http), NodeApi.Part(http, "id"), Text(http, "from") ?? "", http.RequestAborted)),
        VaultApi.FindFiles.HandledBy((http, _) =>
            restores.FindAsync(NodeApi.Part(http, "name"), Text(http, "pattern") ?? "", http.RequestAborted)),
        VaultApi.Search.HandledBy((http, _) => restores.SearchAsync(NodeApi.Part(http, "name"),
            Text(http, "text") ?? throw Invalid("text", "is missing"), Time(http, "until"), http.RequestAborted)),
        VaultApi.ListCapacity.HandledBy((_, _) => Task.FromResult(capacity.Registered)),
        VaultApi.GetStatistics.HandledBy((http, _) => restores.FiguresAsync(NodeApi.Part(http, "name"), http.RequestAborted)),
        SnapshotApi.ListDatabases.HandledBy((http, _) =>
            restores.DatabasesAsync(VaultOf(http), http.RequestAborted)),
        SnapshotApi.ChangeTags.HandledBy((http, by, asked) =>
            snapshots.ChangeTagsAsync(VaultOf(http), NodeApi.Part(http, "id"), asked, by, http.RequestAborted)),
        SnapshotApi.Hold.HandledBy((http, by) => snapshots.HoldAsync(VaultOf(http), NodeApi.Part(http, "id"), by, http.RequestAborted)),
        SnapshotApi.Release.HandledBy((http, by) => snapshots.ReleaseAsync(VaultOf(http), NodeApi.Part(http, "id"), by, http.RequestAborted)),
        SnapshotApi.Forget.HandledBy((http, by) => snapshots.ForgetAsync(VaultOf(http), NodeApi.Part(http, "id"), Delay(http), by, http.RequestAborted)),
        SnapshotApi.Undelete.HandledBy((http, by) => snapshots.BringBackAsync(VaultOf(http), NodeApi.Part(http, "id"), by, http.RequestAborted)),
        SnapshotApi.Restore.HandledBy((http, by, asked) =>
            restores.RestoreAsync(asked, by, http.RequestAborted)),
    ];

    private async Task<int> RefreshAsync(string name, CancellationToken cancellationToken)
    {
        await probes.ProbeAsync(name, cancellationToken);
        return await desk.CatalogueAsync(name, cancellationToken);
    }

    private async Task ReadAsync(HttpContext http, Person by)
    {
        var path = Text(http, "path") ?? throw new HoldfastException(ErrorKind.Invalid, "request.invalid", "path: is missing.", "List paths with GET /api/v1/snapshots/ID/files.");
        var archive = Text(http, "archive") ?? "tar";
        if (archive is not ("tar" or "zip")) throw Invalid("archive", $"is '{archive}'; it must be tar or zip");
        using var content = await restores.ReadAsync(VaultOf(http), NodeApi.Part(http, "id"), path, InsideOf(http, by),
            archive == "zip", by, http.RequestAborted);
        await NodeApi.FileAsync(http, async begin =>
        {
            // Never shown in the browser, whatever it is: it would speak with this page's rights.
            http.Response.Headers.ContentDisposition = AttachmentOf(path, archive);
            await (await content.Content.ReadAsStreamAsync(http.RequestAborted)).CopyToAsync(begin(), http.RequestAborted);
        });
    }

    /// <summary>What a download is called; for programs that know but the old way, without what would end the name there.</summary>
    internal static string AttachmentOf(string path, string archive)
    {
        var name = (path.TrimEnd('/') is { Length: > 0 } inside ? inside[(inside.LastIndexOf('/') + 1)..] : "snapshot")
            + (path.EndsWith('/') ? $".{archive}" : "");
        return new ContentDispositionHeaderValue("attachment") { FileName = $"\"{string.Concat(name.Select(letter => char.IsAscii(letter) && !char.IsControl(letter) && letter is not ('"' or '\\') ? letter : '_'))}\"", FileNameStar = name }.ToString();
    }

    private static InsideOptions? InsideOf(HttpContext http, Person by)
    {
        var options = new InsideOptions(Text(http, "with")?.Split(',', StringSplitOptions.TrimEntries), Text(http, "luksKeyFile") is { } key ? [key] : null, Text(http, "imageFormat"));
        // The node reads the file as root.
        if (options.LuksKeyFiles is not null && by.Level < AccessLevel.Admin) throw new HoldfastException(ErrorKind.Forbidden, "access.denied", "luksKeyFile: needs an administrator.");
        return IsInside(http) ? options : options.OrNull() is null ? null : throw new HoldfastException(ErrorKind.Invalid, "request.invalid", "with, luksKeyFile and imageFormat need inside=true.");
    }

    private static bool IsInside(HttpContext http) => Text(http, "inside") is { } text
        && (Booleans.Parse(text) ?? throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"inside: is '{text}'; it must be true or false."));

    private static string VaultOf(HttpContext http) => Text(http, "vault") ?? "";

    private static TimeSpan Delay(HttpContext http) => Durations.TryParse(Text(http, "delay") ?? SnapshotApi.DefaultDelay, out var delay) ? delay
        : throw new HoldfastException(ErrorKind.Invalid, "request.delay-invalid", $"delay: {Durations.Complaint(Text(http, "delay") ?? "")}", "Nothing was changed.");

    private async Task<string> DescribeMoveAsync(VaultRecord vault, CancellationToken token)
    {
        await probes.ProbeAsync(vault.Name, token);
        return probes.Unreachable([vault.Name]) is [var (_, reason)]
            ? $"The backups of its policies will fail, because the new location cannot be used: {reason}"
            : "If this is another vault, the jobs of its policies fail until 'holdfast resource accept-data'.";
    }
}
