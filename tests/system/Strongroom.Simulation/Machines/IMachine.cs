namespace Strongroom.Simulation.Machines;

/// <summary>Runs the programs of a deployment.</summary>
internal interface IMachine
{
    /// <summary>Null if the stores are SQLite databases.</summary>
    EtcdServer? Etcd { get; }

    Task StartAsync();

    Task StopAsync();

    /// <summary>Runs an action while no program writes.</summary>
    Task PauseAsync(Action action);

    /// <summary>Lets time pass, and then lets the programs do the work that is due.</summary>
    Task PassAsync(TimeSpan time);

    /// <summary>Runs a command of strongroom-hsm, and returns whether it has succeeded.</summary>
    Task<bool> RunHsmCommandAsync(string[] arguments, string input);
}
