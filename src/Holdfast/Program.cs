using Holdfast.Cli.CommandLine;

return await HoldfastCommandLine.RunAsync(RawArguments.Recover(args), Surroundings.OfProcess());
