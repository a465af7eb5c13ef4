using Holdfast.Agent.Deployment;
using Holdfast.Cli.CommandLine;

if (Environment.GetEnvironmentVariable(SshAskPass.SecretVariable) is { } secret) return AnswerSsh(secret);
return await HoldfastCommandLine.RunAsync(RawArguments.Recover(args), Surroundings.OfProcess());

// Apart, so that no other command loads the agent's assembly for it.
static int AnswerSsh(string secret) => SshAskPass.Answer(secret);
