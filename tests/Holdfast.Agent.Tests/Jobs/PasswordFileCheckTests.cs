using Holdfast.Agent.Declarations;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Processes;

namespace Holdfast.Agent.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class PasswordFileCheckTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_job_whose_account_cannot_read_its_password_file_is_refused()
    {
        File.SetUnixFileMode(_file, UnixFileMode.None);
        Assert.Contains(
            $"is not readable by {RunAs.DefaultUser} on node a",
            Assert.Single(await ProblemsAsync()),
            StringComparison.Ordinal
        );
        Assert.Empty(await ProblemsAsync(exists: true));

        File.SetUnixFileMode(_file, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Empty(await ProblemsAsync());

        File.Delete(_file);
        Assert.Empty(await ProblemsAsync());
    }

    private async Task<IEnumerable<string>> ProblemsAsync(bool exists = false)
    {
        var yaml =
            $"kind: Job\nname: j\nrun: database\nrole: db\nvault: /v\npassword-file: {_file}\nschedule: every 1h";
        var job = Assert.Single(DeclarationReader.Read(yaml, "job.yaml", [new("a")]).Roles);
        var problems = await new JobResourceType().CheckOnNodeAsync(
            job,
            job.Resources[0],
            new(new("a"), [], LonelyPeers.Instance, exists ? job : null),
            default
        );
        return problems.Select(problem => problem.Message);
    }
}
