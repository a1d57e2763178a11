namespace Strongroom.AdminCli.Tests.CommandOptions;

/// <summary>The tests that use <see cref="RealCommands"/>. Standard output and the help's examples belong to the whole process.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class AloneInProcess;
