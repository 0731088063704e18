<?php
// Takes the same variables as the official image.
foreach (['HOST', 'NAME', 'USER', 'PASSWORD'] as $setting) {
    define("DB_$setting", getenv("WORDPRESS_DB_$setting"));
}
define('DB_CHARSET', 'utf8mb4');
$table_prefix = 'wp_';

// A test site must not look for updates on the internet.
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);

eval(getenv('WORDPRESS_CONFIG_EXTRA') ?: '');

require_once __DIR__ . '/wp-settings.php';
