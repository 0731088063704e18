package io.swarmd.images;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** An image with layers of random bytes, in the layouts in which Engines save one. */
final class TestImage {

  private static final int BLOCK = 512;

  final List<byte[]> layers = new ArrayList<>();
  final String settings;

  /** @param sizes of the layers; equal ones mean the same layer */
  TestImage(int... sizes) {
    for (int size : sizes) {
      byte[] layer = new byte[size];
      new Random(size).nextBytes(layer);
      layers.add(layer);
    }
    settings = "{\"os\":\"linux\",\"rootfs\":{\"type\":\"layers\",\"diff_ids\":"
        + layers.stream().map(layer -> "\"" + digest(layer) + "\"").toList() + "}}";
  }

  static String digest(byte[] bytes) {
    MessageDigest digest = Blob.newDigest();
    digest.update(bytes);
    return Blob.digest(digest);
  }

  /** The image id on Engines without the containerd store. */
  String id() {
    return Blob.digest(settings);
  }

  /** The layout before Engine 25, where a repeated layer is a link. */
  byte[] older() {
    Tar tar = new Tar();
    List<String> files = new ArrayList<>();
    for (int i = 0; i < layers.size(); i++) {
      String name = "layer" + i + "/layer.tar";
      int same = firstLike(i);
      if (same < i) {
        tar.link(name, "../layer" + same + "/layer.tar");
      } else {
        tar.file(name, layers.get(i));
      }
      files.add(name);
    }
    String file = Blob.hex(id()) + ".json";
    return tar.file(file, settings).file("manifest.json", list(file, files)).bytes();
  }

  private int firstLike(int layer) {
    int first = 0;
    while (!Arrays.equals(layers.get(first), layers.get(layer))) {
      first++;
    }
    return first;
  }

  private static String list(String file, List<String> files) {
    return "[{\"Config\":\"" + file + "\",\"RepoTags\":[\"app:1\"],\"Layers\":"
        + files.stream().map(name -> "\"" + name + "\"").toList() + "}]";
  }

  private static String blob(String digest) {
    return "blobs/sha256/" + Blob.hex(digest);
  }

  byte[] later() {
    Tar tar = new Tar();
    layers.forEach(layer -> tar.file(blob(digest(layer)), layer));
    return tar.file(blob(id()), settings).file("manifest.json",
        list(blob(id()), layers.stream().map(layer -> blob(digest(layer))).toList())).bytes();
  }

  /** A containerd store index as built by {@code docker buildx}: one platform, and an attestation that is not stored locally. */
  Manifest index() {
    return new Manifest("application/vnd.oci.image.index.v1+json",
        "{\"mediaType\":\"application/vnd.oci.image.index.v1+json\",\"manifests\":["
            + named(platform()).replace("}", ",\"platform\":{\"os\":\"linux\",\"architecture\":\"amd64\"}}")
            + ",{\"mediaType\":\"application/vnd.oci.image.manifest.v1+json\",\"size\":7,\"digest\":\""
            + Blob.digest("not here") + "\",\"platform\":{\"os\":\"unknown\"}}]}");
  }

  private static String named(Manifest manifest) {
    return "{\"mediaType\":\"" + manifest.mediaType() + "\",\"size\":" + manifest.size() + ",\"digest\":\""
        + manifest.digest() + "\"}";
  }

  Manifest platform() {
    return Manifest.of(id(), settings.length(), layers.stream().map(TestImage::digest).toList(),
        layers.stream().map(layer -> (long) layer.length).toList());
  }

  /** @param missingLayer the number of a layer that the store has lost; -1 for none */
  byte[] ofContainerd(int missingLayer) {
    Tar tar = new Tar();
    for (int i = 0; i < layers.size(); i++) {
      if (i != missingLayer) {
        tar.file(blob(digest(layers.get(i))), layers.get(i));
      }
    }
    return tar.file(blob(id()), settings).file(blob(platform().digest()), platform().text())
        .file(blob(index().digest()), index().text())
        .file("manifest.json", list(blob(id()), layers.stream().map(layer -> blob(digest(layer))).toList())).bytes();
  }

  /** A layer, the config, or the platform manifest. */
  byte[] part(String digest) {
    return layers.stream().filter(layer -> digest(layer).equals(digest)).findFirst()
        .orElseGet(() -> (digest.equals(id()) ? settings : platform().text()).getBytes(StandardCharsets.UTF_8));
  }

  /** Writes tar archives. */
  static final class Tar {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Tar file(String name, String text) {
      return file(name, text.getBytes(StandardCharsets.UTF_8));
    }

    Tar file(String name, byte[] contents) {
      return entry(name, '0', "", contents);
    }

    Tar link(String name, String target) {
      return entry(name, '2', target, new byte[0]);
    }

    Tar entry(String name, char type, String target, byte[] contents) {
      byte[] header = new byte[BLOCK];
      put(header, 0, name);
      put(header, 124, String.format("%011o", contents.length));
      header[156] = (byte) type;
      put(header, 157, target);
      put(header, 257, "ustar\00000");
      bytes.writeBytes(header);
      bytes.writeBytes(contents);
      bytes.writeBytes(new byte[(BLOCK - contents.length % BLOCK) % BLOCK]);
      return this;
    }

    private static void put(byte[] header, int offset, String text) {
      byte[] written = text.getBytes(StandardCharsets.UTF_8);
      System.arraycopy(written, 0, header, offset, written.length);
    }

    byte[] bytes() {
      bytes.writeBytes(new byte[2 * BLOCK]);
      return bytes.toByteArray();
    }
  }
}
