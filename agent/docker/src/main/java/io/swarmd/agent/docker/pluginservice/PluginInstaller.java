package io.swarmd.agent.docker.pluginservice;

import io.swarmd.agent.docker.engine.EngineRefusal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a plugin of the Engine to the state that a task asks for (docs/services/plugins.md). Each step begins with what the
 * Engine has, so it can be repeated after an interruption. Calls block.
 */
record PluginInstaller(PluginApi api) {

  private static final Logger log = LoggerFactory.getLogger(PluginInstaller.class);

  /** Pulls the plugin under another name, so that a failure leaves the installed version running. */
  void download(WantedPlugin wanted) {
    Optional<InstalledPlugin> installed = findOwn(wanted);
    if (api.find(wanted.downloadName()).isPresent()) {
      return;
    }
    try {
      api.pull(wanted, wanted.downloadName());
    } catch (EngineRefusal | IllegalStateException failure) {
      if (installed.isEmpty() || !installed.get().isFrom(wanted.spec().getRemote())) {
        throw new IllegalStateException(failure.getMessage() + privilegesAdvice(wanted), failure);
      }
      log.warn("plugin {} keeps its installed version, as the pull failed: {}", wanted.name(), failure.getMessage());
    }
  }

  /** The Engine's error does not say which privileges it expects. */
  private String privilegesAdvice(WantedPlugin wanted) {
    String list = api.privileges(wanted.spec().getRemote()).stream()
        .map(privilege -> privilege.path("Name").asText() + " " + privilege.path("Value")).collect(Collectors.joining(", "));
    return list.isEmpty() ? "" : "; the plugin requests these privileges: " + list;
  }

  /** Installs or upgrades the plugin from the task's download, then sets and enables it. One that matches is not restarted. */
  void apply(WantedPlugin wanted) {
    Optional<InstalledPlugin> existing = findOwn(wanted);
    if (existing.isEmpty() || !existing.get().isFrom(wanted.spec().getRemote())) {
      download(wanted);
    }
    Optional<InstalledPlugin> download = api.find(wanted.downloadName());
    InstalledPlugin plugin = existing.orElseGet(() -> createPlaceholder(wanted, download.orElseThrow()));
    InstalledPlugin version = download.orElse(plugin);
    List<String> settings = plugin.settingsFor(wanted, version);
    boolean needsUpgrade = !plugin.isFrom(wanted.spec().getRemote()) || !plugin.hasContentOf(version);
    if (needsUpgrade || !settings.isEmpty()) {
      change(plugin, wanted, needsUpgrade, settings);
    }
    setEnabled(wanted);
    discardDownload(wanted);
  }

  private InstalledPlugin createPlaceholder(WantedPlugin wanted, InstalledPlugin download) {
    api.create(wanted.name(), download.placeholderFor(wanted), wanted.taskId());
    return findOwn(wanted).orElseThrow(PluginInstaller::removed);
  }

  /** If the change fails, the plugin is enabled again: volumes and networks may depend on it. */
  private void change(InstalledPlugin plugin, WantedPlugin wanted, boolean needsUpgrade, List<String> settings) {
    if (plugin.isEnabled()) {
      api.disableEvenIfUsed(plugin);
    }
    try {
      if (needsUpgrade) {
        api.upgrade(plugin, wanted);
      }
      if (!settings.isEmpty()) {
        api.set(plugin, settings);
      }
    } catch (EngineRefusal | IllegalStateException failure) {
      if (plugin.isEnabled()) {
        api.enable(plugin);
      }
      throw failure;
    }
  }

  private void setEnabled(WantedPlugin wanted) {
    InstalledPlugin plugin = findOwn(wanted).orElseThrow(PluginInstaller::removed);
    if (plugin.isEnabled() && wanted.spec().getDisabled()) {
      api.disable(plugin);
    } else if (!plugin.isEnabled() && !wanted.spec().getDisabled()) {
      api.enable(plugin);
    }
  }

  /** @throws IllegalStateException with Docker's text, if somebody has changed the plugin */
  void requireUnchanged(WantedPlugin wanted) {
    InstalledPlugin plugin = findOwn(wanted).orElseThrow(PluginInstaller::removed);
    if (plugin.isEnabled() && wanted.spec().getDisabled()) {
      throw new IllegalStateException("plugin enabled");
    }
    if (!plugin.isEnabled() && !wanted.spec().getDisabled()) {
      throw new IllegalStateException("plugin disabled");
    }
  }

  /** Keeps a plugin that volumes or networks still use, as Docker does: its removal could delete their data. */
  void uninstall(WantedPlugin wanted) {
    Optional<InstalledPlugin> found = api.find(wanted.name()).filter(plugin -> isOwnedBy(wanted, plugin));
    if (found.isEmpty()) {
      return;
    }
    try {
      if (found.get().isEnabled()) {
        api.disable(found.get());
      }
      api.remove(found.get());
    } catch (EngineRefusal refused) {
      if (!refused.isConflict() && !refused.isNotFound()) {
        throw refused;
      }
      log.warn("plugin {} stays installed without its service: {}", wanted.name(), refused.getMessage());
    }
  }

  void discardDownload(WantedPlugin wanted) {
    api.find(wanted.downloadName()).ifPresent(api::remove);
  }

  /** Removes the downloads of other tasks. */
  void keepDownloadsOf(Set<String> taskIds) {
    String prefix = WantedPlugin.DOWNLOAD_PREFIX;
    api.list().stream()
        .filter(plugin -> plugin.name().startsWith(prefix) && !taskIds.contains(plugin.name().substring(prefix.length())))
        .forEach(api::remove);
  }

  /** @throws IllegalStateException if the name belongs to another plugin */
  private Optional<InstalledPlugin> findOwn(WantedPlugin wanted) {
    Optional<InstalledPlugin> found = api.find(wanted.name());
    if (found.isPresent() && !isOwnedBy(wanted, found.get())) {
      throw new IllegalStateException("plugin already exists: " + wanted.name() + "; this service did not install it: remove "
          + "it on this node, or choose another name");
    }
    return found;
  }

  private boolean isOwnedBy(WantedPlugin wanted, InstalledPlugin plugin) {
    return plugin.serviceId().or(() -> api.serviceInSwarmMode(plugin)).equals(Optional.of(wanted.serviceId()));
  }

  private static IllegalStateException removed() {
    return new IllegalStateException("plugin removed");
  }
}
