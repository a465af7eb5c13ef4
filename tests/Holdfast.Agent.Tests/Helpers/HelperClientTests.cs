using System.Net.Sockets;
using System.Text.Json.Serialization;
using Holdfast.Agent.Helpers;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Tests.Helpers;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed partial class HelperClientTests : IDisposable
{
    private static readonly HelperCall<string, string> Call = new("test", TextJson.Default);

    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Progress_warnings_and_a_large_result_arrive_apart_from_the_output()
    {
        List<object> received = [];
        var client = new HelperClient(_directory.Path)
        {
            Logins = new Dictionary<string, VaultLogin> { ["vault"] = new("user", "secret") },
            OnProgress = received.Add,
            OnWarning = received.Add,
        };
        var large = new string('x', 1 << 20);

        var outcome = await client.CallAsync(
            Call,
            large,
            Serve(
                (request, context) =>
                {
                    context.Report(new("writing", 7));
                    context.Warn("two\nlines");
                    return request + context.Logins["vault"].Password;
                }
            )
        );

        Assert.Equal(large + "secret", outcome.Result);
        Assert.Equal(
            [new HelperProgress("writing", 7), new HelperWarning(HelperWarningKind.General, "two\nlines")],
            received
        );
    }

    [Fact]
    public async Task An_error_keeps_its_kind_code_and_hint()
    {
        var error = new HelperError(ErrorKind.NotFound, "vault.missing", "No vault.", "Create it.");

        Assert.Equal(error, (await CallAsync(Serve((_, _) => throw error.ToException()))).Error);
    }

    [Fact]
    public async Task A_result_beyond_the_limit_is_an_error()
    {
        var outcome = await CallAsync(Serve((_, _) => new string('x', HelperChannel.MaxBytes)));

        Assert.Equal((null, "helper.too-large"), (outcome.Result, outcome.Error?.Code));
    }

    [Fact]
    public async Task Output_and_exit_code_0_are_no_result()
    {
        var outcome = await CallAsync(_ => Task.FromResult(new RunResult(0, false, "\"done\"")));

        Assert.Equal((null, null), (outcome.Result, outcome.Error));
        Assert.Empty(Directory.GetFileSystemEntries(_directory.Path));
    }

    [Fact]
    public async Task Half_a_result_from_a_process_that_outlives_its_command_is_no_result()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

        var outcome = await CallAsync(async arguments =>
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(arguments[^1]));
            await socket.ReceiveAsync(new byte[1]);
            await socket.SendAsync(new byte[] { (byte)HelperMessageKind.Result, 9, 0, 0, 0, (byte)'"', (byte)'"' });
            return new(137, false, "");
        });

        Assert.Equal((null, 137), (outcome.Result, outcome.Process.ExitCode));
    }

    [Fact]
    public async Task Only_the_helpers_account_can_fetch_the_request_and_only_once()
    {
        var outcome = await CallAsync(arguments =>
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(arguments[^1]));
            return Serve((_, _) => Path.Exists(arguments[^1]) ? "open" : "closed")(arguments);
        });

        Assert.Equal("closed", outcome.Result);
    }

    [Fact]
    public async Task A_helper_finishes_its_work_when_the_agent_is_gone()
    {
        var (begun, gone, isFinished) = (new TaskCompletionSource(), new TaskCompletionSource(), false);
        var helper = Task.CompletedTask;
        var handler = Call.HandledBy(
            async (request, context, _) =>
            {
                begun.SetResult();
                await gone.Task;
                context.Report(new("writing"));
                isFinished = true;
                return request;
            }
        );

        await Assert.ThrowsAsync<OperationCanceledException>(() =>
            CallAsync(async arguments =>
            {
                helper = handler.ServeAsync(arguments[^1], TimeProvider.System, default);
                await begun.Task;
                throw new OperationCanceledException();
            })
        );
        gone.SetResult();
        await helper;

        Assert.True(isFinished);
    }

    private static Func<string[], Task<RunResult>> Serve(Func<string, HelperContext, string> handle) =>
        async arguments =>
        {
            var handler = Call.HandledBy((request, context, _) => Task.FromResult(handle(request, context)));
            await Task.Run(() => handler.ServeAsync(arguments[^1], TimeProvider.System, default));
            return new(0, false, "{ noise");
        };

    private Task<HelperOutcome<string>> CallAsync(Func<string[], Task<RunResult>> run) =>
        new HelperClient(_directory.Path).CallAsync(Call, "", run);

    [JsonSerializable(typeof(string))]
    private sealed partial class TextJson : JsonSerializerContext;
}
