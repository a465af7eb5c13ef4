using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Blocks.State;
using Holdfast.Contracts.Recoveries;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries;

/// <summary>
/// What every mount, instant restore, iSCSI target and virtual machine needs: a locked state directory, pinned
/// snapshots and a control socket. A new recovery that fails before <see cref="Serve"/> leaves nothing behind.
/// </summary>
internal sealed partial class RecoverySession : IAsyncDisposable
{
    private static readonly TimeSpan PinCheckInterval = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckStopLimit = TimeSpan.FromSeconds(5);

    private readonly RecoveryRequest _request;
    private readonly CancellationTokenSource _stopping;
    private RecoveryRecord? _record;
    private OpenedVault? _vault;
    private PinnedBlobSource? _source;
    private PinKeeper? _pin;
    private RecoveryControlServer? _server;
    private Task _checks = Task.CompletedTask;

    private RecoverySession(RecoveryContext context, RecoveryRequest request, CancellationToken cancellationToken)
    {
        (Context, _request) = (context, request);
        State = StateDirectory.Open(request.StateDirectory);
        IsNew = State.Record is null;
        Problems = new(context.Time, context.Warn);
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    }

    public RecoveryContext Context { get; }

    public StateDirectory State { get; }

    /// <summary>Gets whether the state directory was unused, so that this is not a resume.</summary>
    public bool IsNew { get; }

    public ProblemLog Problems { get; }

    public IReadOnlyList<Snapshot> Snapshots { get; private set; } = [];

    public PinnedBlobSource Source => _source ?? throw new InvalidOperationException("This recovery has no vault.");

    public string Name => _request.Name ?? DefaultName(Record.Kind, Record.Id);

    /// <summary>Gets the token that a signal or <c>holdfast recovery stop</c> cancels.</summary>
    public CancellationToken Stopping => _stopping.Token;

    // Cached, because commands can still arrive after the state is deleted.
    private RecoveryRecord Record => _record ??= State.Record!;

    public static async Task<RecoverySession> OpenAsync(
        RecoveryContext context,
        RecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        var session = new RecoverySession(context, request, cancellationToken);
        try
        {
            await session.LoadAsync(cancellationToken);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens the control socket. Call it once clients can use the recovery.</summary>
    /// <param name="describe">Adds the kind's own fields to a status. It must not wait for I/O.</param>
    /// <param name="handle">Runs the kind's own commands, and returns null for any other.</param>
    public RecoveryStatus Serve(
        Func<RecoveryStatus, RecoveryStatus> describe,
        Func<RecoveryCommand, CancellationToken, Task<RecoveryReply?>>? handle = null
    )
    {
        _server = RecoveryControlServer.Start(Context.Locations.Control.SocketOf(Record.Id), ReplyAsync);
        if (_pin is not null)
        {
            _checks = Task.WhenAll(
                RepeatAsync(PinCheckInterval, _pin.CheckAsync),
                RepeatAsync(RetryInterval, Source.RetryFailedAsync)
            );
        }

        return Describe();

        // The problems are read last: a mirror reports its failure before its progress disappears.
        RecoveryStatus Describe() =>
            describe(Status()) with
            {
                Problems = [.. Problems.Current.Select(one => new RecoveryProblem(one.Code, one.Message, one.Since))],
            };

        async Task<RecoveryReply> ReplyAsync(RecoveryCommand command, CancellationToken token)
        {
            if (command is RecoveryCommand.Discard { Force: false })
                RecoveryInfo.RequireNoInitiators(Name, Describe().Initiators);
            if (command is RecoveryCommand.Discard discard)
                return new() { Message = await StopAndDiscardAsync(discard, token) };
            if (command is RecoveryCommand.Shutdown)
                await StopAsync();
            if (command is RecoveryCommand.Status or RecoveryCommand.Shutdown)
                return new() { Status = Describe() };
            return (handle is null ? null : await handle(command, token))
                ?? throw RecoveryControlServer.NotSupported(Name);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // A vault that hangs must not hold up a stop.
        await _stopping.CancelAsync();
        await Task.WhenAny(_checks, Task.Delay(CheckStopLimit, Context.Time));
        if (_server is not null)
        {
            await CompleteDiscardAsync();
            await _server.DisposeAsync();
        }
        else if (IsNew)
        {
            await DiscardAsync();
        }

        if (_vault is not null)
            await _vault.DisposeAsync();
        _pin?.Dispose();
        State.Dispose();
        _stopping.Dispose();
    }

    private static string DefaultName(string kind, string id) => $"{kind}-{id[..6]}";

    private async Task RepeatAsync(TimeSpan interval, Func<CancellationToken, Task> check)
    {
        using var timer = new PeriodicTimer(interval, Context.Time);
        while (await timer.WaitForNextTickAsync(Stopping))
            await check(Stopping);
    }

    private async Task LoadAsync(CancellationToken cancellationToken)
    {
        var kind = JsonNamingPolicy.KebabCaseLower.ConvertName(_request.Kind.ToString());
        if (State.Record is { } other && (other.Kind != kind || (other.Vault is null) != (_request.Access is null)))
            throw RecoverySnapshots.OtherSnapshots(_request, other);
        await RequireUnusedNameAsync(cancellationToken);
        if (_request.Access is not { } access)
        {
            Initialize(kind, vault: null);
            return;
        }

        access.Locking.RequireEnabled(); // A pin that is written beside a prune protects nothing.
        _vault = await access.OpenAsync(waitsForDirectory: true, cancellationToken);
        var vault = _vault.Repository;
        _source = new(vault, Problems);
        access.Waiting += _source.ReportWaiting;

        // A pinned recovery resumes without a lock, so that a running prune cannot delay a failover.
        var pins = IsNew ? [] : await SnapshotPins.ListAsync(vault, cancellationToken);
        if (pins.Any(pin => pin.Id == Record.Id))
        {
            await _vault.LoadedAsync(cancellationToken);
            await vault.RefreshIndexAsync(cancellationToken);
            Snapshots = await RecoverySnapshots.FindRecordedAsync(Context, vault, _request, Record, cancellationToken);
            _pin = KeeperOf(vault);
            return;
        }

        await using var held = await ReadLock.TakeAsync(vault, Context.Warn, Context.Time, cancellationToken);
        await _vault.LoadedAsync(cancellationToken);
        Snapshots = IsNew
            ? await RecoverySnapshots.ChooseAsync(Context, vault, _request, cancellationToken)
            : await RecoverySnapshots.FindRecordedAsync(Context, vault, _request, Record, cancellationToken);
        Initialize(kind, vault);
        _pin = KeeperOf(vault);
        if (held is null)
            await _pin.CheckAsync(cancellationToken);
        else
            await SnapshotPins.EnsureAsync(vault, Pin(), cancellationToken);
    }

    private async Task RequireUnusedNameAsync(CancellationToken cancellationToken)
    {
        if (_request.Name is not { } name)
            return;
        var survey = await Context.Locations.Control.SurveyAsync(Context.Time, cancellationToken);
        if (survey.Running.FirstOrDefault(one => one.Name == name) is not { } other)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.name-in-use",
            $"A recovery named {name} is already running, with its state in {other.StateDirectory}.",
            "Choose another --name, or stop that recovery."
        );
    }

    private PinKeeper KeeperOf(VaultRepository vault) => new(vault, Pin(), Problems, Context.Time, Context.Warn);

    private void Initialize(string kind, VaultRepository? vault)
    {
        if (!IsNew)
            return;
        var id = RandomNumberGenerator.GetHexString(16, lowercase: true);
        State.Initialize(
            new(
                RecoveryRecord.NewestVersion,
                id,
                _request.Name ?? DefaultName(kind, id),
                kind,
                Context.Time.GetUtcNow(),
                vault?.Backend.Location,
                [.. Snapshots.Select(one => RecoverySnapshots.Record(one, _request))]
            )
        );
    }

    private SnapshotPin Pin() =>
        new(
            Record.Id,
            $"recovery {Name} ({Environment.MachineName}:{State.Path})",
            Record.Created,
            [.. Snapshots.Select(snapshot => snapshot.LastingId).Distinct()]
        );

    private RecoveryStatus Status() =>
        new()
        {
            Id = Record.Id,
            Name = Name,
            Kind = _request.Kind,
            Created = Record.Created,
            StateDirectory = State.Path,
            Vault = _vault?.Repository.Backend.Location,
            Snapshots = [.. Snapshots.Select(snapshot => snapshot.Id)],
            Problems = [],
        };
}
